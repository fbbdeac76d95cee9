using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Demo.Chaos.World;
using NexaLoak.Orchestrator.Features.Alerts;
using NexaLoak.Tests.Orchestrator.Api;
using NexaLoak.Tests.Orchestrator.ControlChannel;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Clock;

/// <summary>Moves the clock past the lifetimes in the manual. <c>RenewalTests</c> covers the domain's certificate.</summary>
[Platform("Linux")]
[Parallelizable(ParallelScope.All)]
internal sealed class LifetimeTests
{
    private const int ElevenYears = 4_018;

    [Test]
    [Slow]
    public async Task Logins_and_dated_tokens_expire_and_other_tokens_do_not()
    {
        var clock = new LeapingClock();
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync(clocks: [clock]);
        string dated = await SendAsync("tokens/shop", """{ "validDays": 1 }""", "token", "PUT");
        string unused = await SendAsync("login-links", "{}", "code");
        string login = await SendAsync("login", Code(await SendAsync("login-links", "{}", "code")), "token");

        clock.Leap(TimeSpan.FromMinutes(10));
        Assert.That((await fleet.Connect(token: "").V2Async("POST", "login", Code(unused))).Status, Is.EqualTo(401));
        Assert.That((await StatusOfAsync(login), await StatusOfAsync(dated)), Is.EqualTo((200, 200)));

        clock.Leap(TimeSpan.FromHours(12));
        Assert.That((await StatusOfAsync(login), await StatusOfAsync(dated)), Is.EqualTo((401, 200)));

        clock.Leap(TimeSpan.FromDays(ElevenYears));
        Assert.That((await StatusOfAsync(dated), await StatusOfAsync(token: null)), Is.EqualTo((401, 200)));

        static string Code(string code) => new JsonObject { ["code"] = code }.ToJsonString();
        async Task<int> StatusOfAsync(string? token) => (await fleet.Connect(token: token).V2Async("GET", "caller")).Status;
        async Task<string> SendAsync(string path, string body, string field, string method = "POST") =>
            (await fleet.Connect().V2Async(method, path, body)).Json[field]!.GetValue<string>();
    }

    [TestCase(299, true)]
    [TestCase(301, false)]
    public void A_confirmation_in_a_chat_lasts_five_minutes(int seconds, bool isCurrent)
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        Assert.That(ChatConfirmation.IsCurrent(ChatConfirmation.Create(now, "1", ""), now.AddSeconds(seconds)), Is.EqualTo(isCurrent));
    }

    [Test]
    [Long]
    public async Task After_eleven_years_the_servers_keep_their_access_and_a_join_token_has_lost_it()
    {
        Prerequisites.Require(ChaosFleet.FakeTime is not null, "libfaketime");
        await using GrowingFleet fleet = await GrowingFleet.StartAsync();
        await fleet.AddAsync(2);
        string token = await fleet.CommandAsync(1, "join-token");
        await Eventually.Holds(() => fleet.Cloud.Records.Any(record => record.Type == "TXT"), "the zone names the voter");
        await Task.WhenAll(fleet.RunOf(1).TerminateAsync(), fleet.RunOf(2).TerminateAsync());

        fleet.Launcher =
        [
            "env",
            $"LD_PRELOAD={ChaosFleet.FakeTime}",
            $"FAKETIME=+{ElevenYears}d",
            "FAKETIME_DONT_FAKE_MONOTONIC=1",
            "FAKETIME_FORCE_MONOTONIC_FIX=0",
        ];
        fleet.Start(1);
        fleet.Start(2);
        await Eventually.HoldsAsync(async () => await fleet.StatusAsync(2) is { Ready: true, Leader: "n1" }, "the exit node is accepted");
        Assert.That((await fleet.JoinAsync(token, 3)).ErrorText, Does.Contain("expired"));

        string[] admit = ["admit", "n2", "--authority", fleet.Authority];
        (await ProgramRun.RunCommandAsync([.. fleet.Launcher, .. ProgramRun.Nexaloak, .. admit])).Require();
        await Eventually.HoldsAsync(async () => await fleet.StatusAsync(2) is { Ready: true, Role: "follower" }, "it becomes a voter");
    }

    // Moves the monotonic clock too, so that the node takes a leap for time that has passed.
    private sealed class LeapingClock : TimeProvider
    {
        private long _seconds;

        public void Leap(TimeSpan time) => Interlocked.Add(ref _seconds, (long)time.TotalSeconds);

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddSeconds(Interlocked.Read(ref _seconds));

        public override long GetTimestamp() => base.GetTimestamp() + (Interlocked.Read(ref _seconds) * TimestampFrequency);
    }
}
