using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator.Api.Operator;
using NexaLoak.Orchestrator.Demo.Emulators.Chats;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Alerts;
using NexaLoak.Orchestrator.Features.Webhooks;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Webhooks;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Chats;
using NexaLoak.Tests.Orchestrator.Api;
using NexaLoak.Tests.Orchestrator.Traffic;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>A real voter whose time the test sets, with a seller, a shop bot, a chat bot and every view of an account.</summary>
internal sealed class ShopFleet : IAsyncDisposable
{
    private const string Config = """
        { "inbounds": [{ "tag": "all", "listen": "${address}", "port": "${port}", "protocol": "vless",
                         "settings": { "clients": [{ "id": "${user}" }], "decryption": "none" } }],
          "outbounds": [{ "tag": "direct", "protocol": "freedom" }] }
        """;

    private readonly SetClock _clock = new();
    private EmbeddedFleet _fleet = null!;
    private ChatEmulator _chats = null!;
    private ulong _reports;

    public ApiClient Seller { get; private set; } = null!;

    public ApiClient Bot { get; private set; } = null!;

    public long Now
    {
        get => _clock.GetUtcNow().ToUnixTimeMilliseconds();
        set => _clock.Set(value);
    }

    private IReadOnlyList<IChat> Chats => Get<AlertPlanReader>().Current.Chats;

    public static async Task<ShopFleet> StartAsync()
    {
        var shop = new ShopFleet { _chats = await ChatEmulator.StartAsync(CancellationToken.None) };
        EmbeddedFleet fleet = shop._fleet = await EmbeddedFleet.StartAsync(clocks: [shop._clock]);
        (shop.Seller, shop.Bot) = (fleet.Connect(), fleet.Connect(token: await fleet.CreateTokenAsync("shop", "users")));
        await SendAsync(shop.Seller, "POST api/v1/vpn", Config);
        using var root = new OperatorClient(fleet.Files.Data);
        await root.PostAsync("alerts", shop._chats.Document, CancellationToken.None);
        await Eventually.Holds(() => shop.Chats.Count > 0, "the node knows the chats");
        return shop;
    }

    public static async Task<ApiReply> SendAsync(ApiClient client, string route, object? body = null, string? key = null)
    {
        string[] words = route.Split(' ');
        ApiReply reply = await client.SendAsync(words[0], words[1], body is null ? null : Encoding.UTF8.GetBytes($"{body}"), key);
        Assert.That(reply.Status, Is.LessThan(300), $"{route} {body}: {reply.Body}");
        return reply;
    }

    public async Task PassTrafficAsync(string name, long bytes)
    {
        Command report = CountingFleet.Report(++_reports, (ulong)bytes, Now);
        report.ReportTraffic.Parts[0].Users[0] = _fleet.State.Users.Users[name].Number;
        CommandReply reply = await Get<FleetProposer>().ForwardAsync(report, CancellationToken.None);
        Assert.That(reply.Accepted, reply.Reason);
    }

    /// <summary>Asserts that every interface shows the model's balance.</summary>
    public async Task AssertShowsAsync(string name, AccountModel model, string step)
    {
        FleetUser user = _fleet.State.Users.Users[name];
        long? expiry = model.Expiry == 0 ? null : model.Expiry;
        long? timeLeft = model.Hold > 0 ? model.Hold : expiry - Now;
        long? days = timeLeft is { } ms ? (long)Math.Ceiling(Math.Max(ms, 0) / (double)TimeSpan.MillisecondsPerDay) : null;
        bool showsRefill = model.Refill > 0 && !model.IsExpired(model.Refill) && model is not { Hold: > 0, Terms.ResetDays: > 0 };
        string used =
            model.Limit is { } limit ? $"{Size(model.Used)} of {Size(limit)} used"
            : model.Used > 0 ? $"{Size(model.Used)} used"
            : name;

        JsonNode api = (await SendAsync(Seller, $"GET api/v2/users/{name}")).Json;
        JsonNode cli = (await SendAsync(Seller, $"GET api/v1/users/one?name={name}&json=true")).Json;
        using var root = new OperatorClient(_fleet.Files.Data);
        string text = await root.GetAsync($"users/one?name={name}", CancellationToken.None);
        JsonNode bot = (await SendAsync(Bot, $"GET api/user/{name}")).Json;
        var update = new WebhookEvent(WebhookEvent.Updated, user.Number, name, "", Now);
        JsonNode hook = JsonNode.Parse(Get<IWebhookFormat>().Write(update, _fleet.State, tries: 0))![0]!["user"]!;
        string[] table = (await SendAsync(Seller, "GET api/v2/user-exports/csv")).Body.Split("\r\n");
        var row = table[0]
            .Split(',')
            .Zip(table.Single(line => line.StartsWith($"\"{name}\"", StringComparison.Ordinal)).Split(','))
            .ToDictionary();
        string header = (await SubscribeAsync(user, "")).Headers["subscription-userinfo"];
        string page = (await SubscribeAsync(user, "text/html")).Body;
        var question = new ChatMessage($"{Now}", $"{Now}", Scopes.Users, $"purchases {name}");
        string chat = (await Get<ChatDesk>().AnswerAsync(Chats[0], question, CancellationToken.None))!.Text.Split('\n')[0];

        using (Assert.EnterMultipleScope())
        {
            foreach (JsonNode balance in (JsonNode[])[api["balance"]!, cli["balance"]!])
            {
                Assert.That(
                    ((long?)balance["limitBytes"], (long?)balance["usedBytes"], (long?)balance["leftBytes"]),
                    Is.EqualTo((model.Limit, model.Used, model.Left)),
                    step
                );
                Assert.That((Time(balance["expiresAt"]), (long?)balance["daysLeft"]), Is.EqualTo((expiry, days)), step);
                Assert.That(Time(balance["resetsAt"]), Is.EqualTo(showsRefill ? model.Refill : null), step);
            }

            foreach (JsonNode shown in (JsonNode[])[bot, hook])
            {
                Assert.That(
                    ((long?)shown["data_limit"], (long?)shown["used_traffic"], (long?)shown["expire"] * 1_000),
                    Is.EqualTo((model.Limit, model.Used, expiry)),
                    step
                );
            }

            Assert.That(
                (Time(api["resetsAt"]) ?? 0, (string?)api["plan"], (double?)api["termDays"] ?? 0),
                Is.EqualTo((model.Refill, model.Plan, (double)model.Terms.Time / TimeSpan.MillisecondsPerDay)),
                step
            );
            Assert.That(
                (user.QuotaBytes, user.Devices, user.Groups),
                Is.EqualTo((model.Terms.Quota, model.Terms.Devices, model.Terms.Group)),
                step
            );
            Assert.That(user.IsServed(Now), Is.EqualTo(model.Left != 0 && !model.IsExpired(Now)), step);
            Assert.That(
                header,
                Is.EqualTo($"upload=0; download={model.Used}; total={model.Limit ?? 0}; expire={model.Expiry / 1_000}"),
                step
            );
            Assert.That(page, Does.Contain(model.Limit is null ? Size(model.Used) : $"value=\"{model.Used}\" max=\"{model.Limit}\""), step);
            Assert.That(page.Contains($"Days left</dt><dd>{days}<", StringComparison.Ordinal), Is.EqualTo(days > 0), step);
            Assert.That(
                page.Contains($"Data left</dt><dd><bdi>{Size(model.Left ?? 0)}<", StringComparison.Ordinal),
                Is.EqualTo(model.Left >= 0),
                step
            );
            Assert.That(text, Does.Contain(used), step);
            Assert.That(
                chat,
                Does.Contain(model.Left is { } left ? $"{Size(left)} left" : "unlimited").And.Contain(days > 0 ? $", {days} day" : "expir"),
                step
            );
            Assert.That(
                (row["leftBytes"], row["usedBytes"], Time(row["expiresAt"])),
                Is.EqualTo(($"{model.Left}", $"{model.Used}", expiry)),
                step
            );
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _fleet.DisposeAsync();
        await _chats.DisposeAsync();
    }

    private static string Size(long bytes) => ByteSize.Describe((ulong)bytes);

    private static long? Time(JsonNode? time) =>
        $"{time}" is [_, ..] text ? DateTimeOffset.Parse(text, CultureInfo.InvariantCulture).ToUnixTimeMilliseconds() : null;

    private async Task<Subscription> SubscribeAsync(FleetUser user, string accept) =>
        (await Get<ISubscriptions>().FindAsync(new SubscriptionQuery(user.SubscriptionToken) { Accept = accept }, CancellationToken.None))!;

    private T Get<T>()
        where T : notnull => _fleet.Node.Services.GetRequiredService<T>();

    // Once set, it stands still. The monotonic clock moves with it, so that the node takes a step for time that has passed.
    private sealed class SetClock : TimeProvider
    {
        private readonly long _startUnixMs = System.GetUtcNow().ToUnixTimeMilliseconds();
        private readonly long _start = System.GetTimestamp();
        private long _unixMs;

        public override long TimestampFrequency => TimeSpan.MillisecondsPerSecond;

        public void Set(long unixMs) => Volatile.Write(ref _unixMs, unixMs);

        public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(GetTimestamp());

        public override long GetTimestamp() =>
            Volatile.Read(ref _unixMs) is > 0 and var set ? set : _startUnixMs + (long)System.GetElapsedTime(_start).TotalMilliseconds;
    }
}
