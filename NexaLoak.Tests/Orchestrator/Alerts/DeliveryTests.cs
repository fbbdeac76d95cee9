using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Demo.Emulators.Chats;
using NexaLoak.Orchestrator.Features.Alerts;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Chats;
using NexaLoak.Tests.Orchestrator.Providers;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Orchestrator.Alerts;

/// <summary>Messages fit the services' limits, and follow or report recipients that have changed.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Parallelizable(ParallelScope.All)]
public sealed class DeliveryTests : IDisposable
{
    private readonly FakeLog _log = new();
    private readonly LogSink _lines = new();
    private readonly SkippingTimeProvider _time = new();
    private readonly Messenger _messenger;

    public DeliveryTests()
    {
        _log.Send(FleetBuilder.Agree());
        var self = new NodeDescription("c1", "n1", "vpn.example.com", "example.com", "", "", new Dictionary<NodeId, string>());
        _messenger = new Messenger(self, _log.State, _time, _lines.CreateLogger<Messenger>());
    }

    public void Dispose()
    {
        _messenger.Dispose();
        _lines.Dispose();
    }

    [Test]
    public async Task A_long_alert_arrives_whole_on_every_channel_without_previews()
    {
        await using ChatEmulator chats = await ChatEmulator.StartAsync(default);
        string text = string.Join('\n', Enumerable.Range(1, 300).Select(i => $"n{i} has crashed: https://vpn.example.com/{i} 🔥"));

        Delivery delivery = await _messenger.TellAsync(
            PlanOf(chats, ChatEmulator.Operator) with
            {
                Webhooks = [chats.Webhook],
            },
            text,
            default
        );

        Assert.That(delivery.Failures, Is.Empty);
        foreach (string channel in new[] { "telegram", "discord", "webhook" })
        {
            IEnumerable<string> parts = chats.Replies.Where(reply => reply.Chat == channel).Select(reply => reply.Text);
            Assert.That(string.Join('\n', parts), Is.EqualTo($"vpn.example.com: {text}"), channel);
        }

        Assert.That(chats.Replies.Where(reply => reply.HasPreview), Is.Empty);
        Assert.That(_time.Elapsed, Is.EqualTo(TimeSpan.FromSeconds(2)), "the webhook's rate limit");
    }

    [Test]
    public async Task A_recipient_that_rejects_an_alert_is_named_and_the_others_do_not_get_it_twice([Values] bool hasOther)
    {
        await using ChatEmulator chats = await ChatEmulator.StartAsync(default);
        AlertPlan plan = PlanOf(chats, hasOther ? [ChatEmulator.Blocker, ChatEmulator.Operator] : [ChatEmulator.Blocker]);

        Delivery delivery = await _messenger.TellAsync(plan with { Chats = [plan.Chats[0]] }, "news", default);

        Assert.That(delivery.IsDelivered, Is.EqualTo(hasOther));
        Assert.That(delivery.Failures.Single(), Does.Contain("chat 5 rejected the message (Forbidden: bot was blocked by the user)"));
        Assert.That(_lines.Warnings.Single(), Does.Contain("chat 5 rejected"));
    }

    [Test]
    public async Task A_migrated_group_keeps_getting_alerts_from_the_next_leader([Values] bool isAnnounced)
    {
        await using ChatEmulator chats = await ChatEmulator.StartAsync(default);
        AlertPlan first = PlanOf(chats, ChatEmulator.Group);
        chats.MigrateGroup(isAnnounced);
        if (!isAnnounced)
        {
            Assert.That((await _messenger.TellAsync(first, "one", default)).Failures, Is.Empty);
        }

        using var stop = new CancellationTokenSource();
        await Assert.ThatAsync(
            () => first.Chats[0].ListenAsync("", (_, _) => Task.FromResult<ChatAnswer?>(null), SaveAsync, stop.Token),
            Throws.InstanceOf<OperationCanceledException>()
        );
        int redirects = chats.Redirects;

        Assert.That((await _messenger.TellAsync(PlanOf(chats, ChatEmulator.Group), "two", default)).Failures, Is.Empty);
        Assert.That((redirects, chats.Redirects), Is.EqualTo(isAnnounced ? (0, 0) : (1, 1)));
        Assert.That(
            chats.Replies.Where(reply => reply.Chat == "telegram").Select(reply => reply.Recipient),
            Is.EqualTo(Enumerable.Repeat(ChatEmulator.Supergroup, isAnnounced ? 1 : 2))
        );

        Task SaveAsync(string place, CancellationToken cancellationToken)
        {
            _log.Send(
                new Command
                {
                    NoteChat = new NoteChat { Chat = "telegram", Place = place },
                }
            );
            return stop.CancelAsync();
        }
    }

    [TestCase("😀")]
    [TestCase("👨‍👩‍👧")]
    [TestCase("🇮🇷")]
    [TestCase("e\u0301")]
    public void A_text_without_spaces_is_split_between_characters(string character)
    {
        string text = string.Concat(Enumerable.Repeat(character, 200));

        List<string> parts = MessageParts.Split(text, 101);

        Assert.That(string.Concat(parts), Is.EqualTo(text));
        Assert.That(parts.Select(part => part.Length), Has.All.InRange(1, 101));
        Assert.That(
            parts.Select(part => new StringInfo(part).LengthInTextElements * character.Length),
            Is.EqualTo(parts.Select(part => part.Length))
        );
    }

    [TestCase("one two\nthree four", "one two|three four")]
    [TestCase("one two three four", "one two|three four")]
    [TestCase("0123456789\n\n\n", "0123456789")]
    [TestCase("0123456789ab", "0123456789|ab")]
    public void A_text_is_split_at_line_breaks_and_spaces(string text, string parts) =>
        Assert.That(string.Join('|', MessageParts.Split(text, 10)), Is.EqualTo(parts));

    [Test]
    public void An_endless_text_ends_with_a_notice()
    {
        List<string> parts = MessageParts.Split(new string('x', 10_000), 100);
        Assert.That(parts, Has.Count.EqualTo(MessageParts.MaxParts));
        Assert.That(parts[^1], Does.Contain("omitted"));
    }

    // New chat objects, as after a restart, with the HTTP client that a node uses.
    private static AlertPlan PlanOf(ChatEmulator chats, params long[] recipients)
    {
        JsonNode document = JsonNode.Parse(chats.Document)!;
        document["telegram"]!["tell"] = new JsonArray([.. recipients.Select(recipient => (JsonNode)recipient)]);
        using ServiceProvider services = new ServiceCollection().AddChats().BuildServiceProvider();
        return new AlertDocument(services.GetServices<IChatReader>()).Read(document.ToJsonString());
    }
}
