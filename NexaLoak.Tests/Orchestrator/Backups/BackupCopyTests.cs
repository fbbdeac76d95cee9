using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Commands;
using NexaLoak.Orchestrator.Demo.Emulators.Chats;
using NexaLoak.Orchestrator.Features.Backups;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Backups;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Chats;
using NexaLoak.Orchestrator.Recovery;
using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Backups;

/// <summary>What the status says about changes that exist on one server only, and the copies that end it.</summary>
[Platform("Linux")]
[Parallelizable(ParallelScope.All)]
[Slow]
internal sealed class BackupCopyTests
{
    [Test]
    public async Task The_status_says_since_when_changes_exist_only_on_the_server_until_a_copy_has_them()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync(1);
        await AddUserAsync(fleet, "ada");
        Assert.That(AdviceOf(fleet, "backup"), Does.Contain("exist only on n1").And.Contain("Turn on backups"));

        await fleet.Connect().V2Async("POST", "backup/key");
        Assert.That(AdviceOf(fleet, "backup"), Does.Contain("nexaloak backup save").And.Contain("--telegram"));
        await RecordAsync(fleet, fleet.State.BackupCopies.Revision);
        Assert.That(AdviceOf(fleet, "backup"), Is.Null);
        Assert.That(StatusOf(fleet), Has.One.Match("^Last backup: downloaded .* with all changes$"));

        // Neither a download nor a login is a change that a restore would lose.
        await fleet.Connect().V2Async("GET", "backup");
        await fleet.CreateTokenAsync("shop", "read");
        Assert.That(AdviceOf(fleet, "backup"), Is.Null);

        await AddUserAsync(fleet, "bob");
        long first = fleet.State.BackupCopies.UnsavedSinceUnixMs;
        long withBob = fleet.State.BackupCopies.Revision;
        await AddUserAsync(fleet, "eve");
        Assert.That(AdviceOf(fleet, "backup"), Does.StartWith($"Changes since {Words.Moment(first)} exist only on n1."));
        await RecordAsync(fleet, withBob);
        Assert.That(AdviceOf(fleet, "backup"), Is.Not.Null, "eve came during the download");
        Assert.That((await RecordAsync(fleet, fleet.State.BackupCopies.Revision + 1)).Status, Is.EqualTo(400));

        await RecordAsync(fleet, fleet.State.BackupCopies.Revision);
        await RecordAsync(fleet, withBob);
        Assert.That(AdviceOf(fleet, "backup"), Is.Null, "a slower download of an older state changes nothing");
    }

    [Test]
    public async Task A_second_copy_of_the_state_protects_only_the_changes_that_it_received()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync(1);
        await AddUserAsync(fleet, "ada");
        FleetData one = fleet.State;
        long changed = one.BackupCopies.Revision;

        Assert.That(Advise(ControlState.Reachable, changed), Is.Null);
        Assert.That(Advise(ControlState.Unreachable, changed + 1), Is.Null);
        Assert.That(Advise(ControlState.Unreachable, changed)!.Text.Text, Does.StartWith($"Changes since {Words.Moment(changed)}"));

        Advice? Advise(ControlState control, long since) =>
            BackupAdvice.Of(
                one with
                {
                    Nodes = one.Nodes.Add(
                        "n2",
                        one.Nodes["n1"] with
                        {
                            Name = "n2",
                            RaftId = 99,
                            Control = control,
                            ControlSinceUnixMs = since,
                        }
                    ),
                    Membership = one.Membership with { Voters = [one.Nodes["n1"].RaftId, 99] },
                },
                isSentOnSchedule: false
            );
    }

    [Test]
    public async Task The_status_says_that_no_alert_reaches_anybody_until_one_has_a_recipient()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync(1);
        await using ChatEmulator chats = await ChatEmulator.StartAsync(default);
        await Eventually.Holds(() => AdviceOf(fleet, "alerts") is not null, "the voter knows that there is none");
        Assert.That(StatusOf(fleet), Has.One.Contains("No alert reaches anybody"));

        await SetAlertsAsync(
            fleet,
            $$"""{ "telegram": { "api": "{{chats.Address}}", "token": "{{ChatEmulator.Token}}", "people": [] } }"""
        );
        Assert.That(AdviceOf(fleet, "alerts"), Is.Not.Null, "a bot without people");
        await SetAlertsAsync(fleet, chats.Document);
        Assert.That(AdviceOf(fleet, "alerts"), Is.Null);
    }

    [Test]
    [Long]
    public async Task The_bot_sends_a_backup_that_opens_once_a_day_and_reports_a_refusal()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync(1);
        await using ChatEmulator chats = await ChatEmulator.StartAsync(default);
        string key = (string)(await fleet.Connect().V2Async("POST", "backup/key")).Json["key"]!;
        await AddUserAsync(fleet, "ada");
        Assert.That((await SendToAsync($"{ChatEmulator.Operator}")).ToString(), Does.Contain("no Telegram bot"));
        await SetAlertsAsync(fleet, chats.Document);
        Assert.That((await SendToAsync("@anna")).ToString(), Does.Contain("not a numeric account"));

        await SendToAsync($"{ChatEmulator.Blocker}");
        await Eventually.Holds(() => Sender().Health.DegradedSince is not null, "the chat has refused");
        IFileChat bot = fleet.ServicesOf(0).GetRequiredService<ITelegramFiles>().Bot!;
        var sample = new ChatFile(
            "a",
            "",
            [
                [1],
            ]
        );
        ChatException? refusal = await Assert.ThrowsAsync<ChatException>(() =>
            bot.SendFileAsync($"{ChatEmulator.Blocker}", sample, default)
        );
        Assert.That(refusal!.Message, Does.Contain("blocked").And.Contain("Send the bot a message"));
        Assert.That(AdviceOf(fleet, "backup"), Is.Not.Null);

        chats.MigrateGroup(announce: false);
        await SendToAsync($"{ChatEmulator.Group}");
        await Eventually.Holds(() => AdviceOf(fleet, "backup") is null, "the copy is recorded");
        ChatReply sent = chats.Replies.Single(reply => reply.File is not null);
        string file = Path.Combine(fleet.Files.Root, "sent.backup");
        await File.WriteAllBytesAsync(file, sent.File!);
        Assert.That(OpenedBackup.Read(file, RecoveryFile.Parse(key), "--key").Fleet.Users.Users.Keys, Is.EqualTo(["ada"]));
        Assert.That(
            (sent.Recipient, sent.Text.Contains("--restore", StringComparison.Ordinal)),
            Is.EqualTo((ChatEmulator.Supergroup, true))
        );

        BackupCopies copies = fleet.State.BackupCopies;
        BackupPlan plan = fleet.ServicesOf(0).GetRequiredService<BackupPlanReader>().Current;
        Assert.That(
            ((double[])[0, 23.9, 24, -48]).Select(hours => IsDueAfter(TimeSpan.FromHours(hours))),
            Is.EqualTo([false, false, true, true])
        );

        await fleet.Connect().V2Async("PATCH", "backup/schedule", """{ "keep": 3 }""");
        Assert.That((await fleet.Connect().V2Async("GET", "backup/schedule")).ToString(), Does.Contain($"{ChatEmulator.Group}"));
        Assert.That((await SendToAsync("")).Json["telegramChat"], Is.Null);

        bool IsDueAfter(TimeSpan time) =>
            TelegramBackupController.IsDue(
                copies,
                plan,
                copies.TelegramScheduleUnixMs,
                copies.TelegramUnixMs + (long)time.TotalMilliseconds
            );

        TelegramBackupController Sender() => fleet.ServicesOf(0).GetRequiredService<TelegramBackupController>();

        Task<ApiReply> SendToAsync(string chat) =>
            fleet.Connect().V2Async("PATCH", "backup/schedule", $$"""{ "telegramChat": "{{chat}}" }""");
    }

    private static NodeStatus Read(EmbeddedFleet fleet) => fleet.Node.Services.GetRequiredService<StatusReader>().Read();

    private static IReadOnlyList<string> StatusOf(EmbeddedFleet fleet) => new StatusText(Read(fleet), DateTimeOffset.UtcNow, null).Lines();

    private static string? AdviceOf(EmbeddedFleet fleet, string id) =>
        Read(fleet).Advice!.SingleOrDefault(one => one.Id == id)?.Message.Text;

    private static async Task AddUserAsync(EmbeddedFleet fleet, string name) =>
        Assert.That((await fleet.Connect().V2Async("POST", "users", $$"""{ "name": "{{name}}" }""")).Status, Is.EqualTo(201));

    private static Task<ApiReply> RecordAsync(EmbeddedFleet fleet, long revision) =>
        fleet.Connect().V2Async("PUT", "backup/copy", $$"""{ "revision": {{revision}} }""");

    private static async Task SetAlertsAsync(EmbeddedFleet fleet, string config) =>
        Assert.That(
            (await fleet.Connect().V2Async("PUT", "alert-config", new JsonObject { ["content"] = config }.ToJsonString())).Status,
            Is.EqualTo(200)
        );
}
