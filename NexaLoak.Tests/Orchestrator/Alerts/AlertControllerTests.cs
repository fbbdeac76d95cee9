using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.Alerts;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn.Rollouts;
using NUnit.Framework;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Orchestrator.Alerts;

/// <summary>What an operator hears of his fleet, and how often.</summary>
[Parallelizable]
[Slow]
public sealed class AlertControllerTests
{
    [Test]
    public async Task Each_trouble_that_lasts_is_told_once_and_once_when_it_is_over_whoever_leads()
    {
        var heard = new ConcurrentQueue<string>();
        await using WebApplication webhook = await ListenAsync(heard);
        var time = new ManualTimeProvider();
        var log = new FakeLog();
        log.AddHealthyNodes(3);
        log.Send(FleetBuilder.Agree());
        log.AgreeAndServe("vpn.example.com", 3);
        var raft = new FakeRaft(log);
        raft.Lead(1);
        raft.Alter(status => status with { IsReady = true, Leader = raft.Id });
        var secrets = new FakeSecrets();
        secrets.Texts[SecretNames.Alerts] = $$"""{ "afterSeconds": 60, "webhooks": ["{{webhook.Urls.Single()}}/hook"] }""";

        await using (Start())
        {
            log.Send(FleetBuilder.Judge(3, NodeHealth.Crashed, ControlState.Unreachable));
            await time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(50));
            Assert.That(heard.Where(IsOfServers), Is.Empty, "it may pass");
            await time.AdvanceUntilAsync(() => heard.Any(IsOfServers), "the operator is told");
            Assert.That(heard.Single(IsOfServers), Does.StartWith("vpn.example.com: ").And.Contain("n3 has crashed."));
            await time.AdvanceUntilAsync(() => log.State.View.Fleet.Alerts.Open.ContainsKey("server/n3"), "the fleet knows that");
        }

        await using (Start())
        {
            await time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(100));
            Assert.That(heard.Count(IsOfServers), Is.EqualTo(1), "the next leader knows that he was told");

            log.Send(Mute("n2", isOver: false));
            log.Send(FleetBuilder.Judge(2, NodeHealth.Crashed, ControlState.Unreachable));
            log.Send(FleetBuilder.Judge(3, NodeHealth.Healthy, ControlState.Reachable));
            await time.AdvanceUntilAsync(() => heard.Any(text => text.Contains("Resolved after", StringComparison.Ordinal)
                && text.Contains("n3 has crashed.", StringComparison.Ordinal)), "that is over");
            await time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(100));
            Assert.That(heard.Where(text => text.Contains("n2 has crashed", StringComparison.Ordinal)), Is.Empty, "he does not want to hear of n2");

            log.Send(Mute("n2", isOver: true));
            await time.AdvanceUntilAsync(() => heard.Any(text => text.Contains("n2 has crashed", StringComparison.Ordinal)), "now he does");
        }

        await using (Start())
        {
            await ChangeBanAsync(BanState.Held, "n3 looks banned: out of reach from AS1.", "AS1");
            await ChangeBanAsync(BanState.Held, "n3 looks banned: out of reach from AS1 and AS2.", "AS1", "AS2");
            await ChangeBanAsync(BanState.Standing, "n3 is banned", "AS1", "AS2");
            Assert.That(heard, Has.None.Match("Resolved after .* banned"), "a problem that changes is not resolved");
            await ChangeBanAsync(BanState.None, "Resolved after [^:]*: n3 is banned");
            Assert.That(heard, Has.None.Match("Resolved after .* looks banned"));

            await ChangeBanAsync(BanState.Held, "n3 looks banned: out of reach from AS3.", "AS3");
            log.Send(new Command { JudgeBan = new() { Name = "n1", State = BanState.Standing, Reach = ReachClass.Dark } });
            await ChangeBanAsync(BanState.None, "Resolved after [^:]*: n3 looks banned");
        }

        Task ChangeBanAsync(BanState state, string alert, params string[] networks)
        {
            log.Send(new Command { JudgeBan = new() { Name = "n3", State = state, Reach = ReachClass.Dark, Networks = { networks } } });
            return time.AdvanceUntilAsync(() => heard.Any(text => Regex.IsMatch(text, alert)), alert);
        }

        RunningWork Start() => RunningWork.Start(Create(raft, log, secrets, time));
    }

    [Test]
    public async Task Alerts_of_a_released_leader_stay_open_until_their_problems_end()
    {
        var heard = new ConcurrentQueue<string>();
        await using WebApplication webhook = await ListenAsync(heard);
        (var time, var log, var secrets) = (new ManualTimeProvider(), new FakeLog(), new FakeSecrets());
        log.AddHealthyNodes(4);
        log.Send(FleetBuilder.Agree());
        log.AgreeAndServe("vpn.example.com", 4);
        log.Require(new Command { ReportVitals = new() { DiskFreeMib = 1 } }, proposer: 2);
        log.Send(FleetBuilder.Judge(2, NodeHealth.Crashed, ControlState.Unreachable));
        log.Require(new Command { JudgeBan = new() { Name = "n3", State = BanState.Standing, Reach = ReachClass.Dark } });
        log.Require(new Command { ReportVitals = new() { EngineExit = "listen :443: bind: address already in use" } }, proposer: 4);
        string[] keys = ["disk/n2", "server/n2", "server/n3", "server/n4"];
        log.Require(new Command { NoteAlerts = new() { Open = { keys.Select(key => new AlertRecord { Key = key, Text = key }) } } });
        var raft = new FakeRaft(log);
        raft.Lead(1);
        raft.Alter(status => status with { IsReady = true, Leader = raft.Id });
        secrets.Texts[SecretNames.Alerts] = $$"""{ "afterSeconds": 1, "webhooks": ["{{webhook.Urls.Single()}}"] }""";
        await using var running = RunningWork.Start(Create(raft, log, secrets, time));

        await time.AdvanceUntilAsync(() => log.State.View.Fleet.Alerts.Open.Count > keys.Length, "the ban's remedy is sent");
        Assert.That(log.State.View.Fleet.Alerts.Open.Keys, Is.SupersetOf(keys));
        Assert.That(heard, Has.None.Match("Resolved|disk|crashed|Port 443"));

        log.Require(new Command { ReportVitals = new() }, proposer: 4);
        await time.AdvanceUntilAsync(() => heard.Any(text => Regex.IsMatch(text, "Resolved after .*server/n4")), "that is over");
    }

    [Test]
    public async Task The_controller_is_degraded_while_no_alert_can_arrive([Values] bool isConfigValid)
    {
        await using WebApplication webhook = StubServer.Build();
        webhook.Run(context => Results.StatusCode(context.Request.Path == "/hook" ? 200 : 404).ExecuteAsync(context));
        await webhook.StartAsync();
        (var time, var log, var secrets) = (new ManualTimeProvider(), new FakeLog(), new FakeSecrets());
        log.AddHealthyNodes(3);
        log.Send(FleetBuilder.Agree());
        log.Send(FleetBuilder.Judge(3, NodeHealth.Crashed, ControlState.Unreachable));
        var raft = new FakeRaft(log);
        raft.Lead(1);
        raft.Alter(status => status with { IsReady = true, Leader = raft.Id });
        string Config(string path) => $$"""{ "afterSeconds": 1, "webhooks": ["{{webhook.Urls.Single()}}/{{path}}"] }""";
        secrets.Texts[SecretNames.Alerts] = isConfigValid ? Config("deleted") : "{";
        AlertController controller = Create(raft, log, secrets, time);
        await using var running = RunningWork.Start(controller);

        await time.AdvanceUntilAsync(() => controller.Health.DegradedSince is not null, "it is degraded");
        secrets.Texts[SecretNames.Alerts] = Config("hook");
        await time.AdvanceUntilAsync(() => controller.Health.DegradedSince is null, "it recovers");
    }

    [Test]
    public async Task The_summary_is_sent_once_a_day_whoever_leads()
    {
        var heard = new ConcurrentQueue<string>();
        await using WebApplication webhook = await ListenAsync(heard);
        (var time, var log, var secrets) = (new ManualTimeProvider(), new FakeLog(), new FakeSecrets());
        log.AddHealthyNodes(3);
        log.Send(FleetBuilder.Agree());
        var expired = new UserRecord { Name = "anna", Id = $"{Guid.Empty}", ExpiresUnixMs = 1 };
        log.Send(new Command { SaveUsers = new SaveUsers { Users = { expired } } });
        var raft = new FakeRaft(log);
        raft.Lead(1);
        raft.Alter(status => status with { IsReady = true, Leader = raft.Id });
        time.Advance(TimeSpan.FromHours(32) - time.GetUtcNow().TimeOfDay);
        secrets.Texts[SecretNames.Alerts] = $$"""{ "dailySummary": "9:00", "webhooks": ["{{webhook.Urls.Single()}}"] }""";

        foreach ((int hours, int expected) in new[] { (0, 0), (1, 1), (1, 1), (22, 1), (1, 2) })
        {
            time.Advance(TimeSpan.FromHours(hours));
            await using var running = RunningWork.Start(Create(raft, log, secrets, time));
            await time.AdvanceUntilAsync(() => Recorded() == expected, "the summary is recorded");
            await time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(5));
            Assert.That(heard, Has.Exactly(expected).EndsWith("Expired: 1 (users state=expired)"));
        }

        int Recorded() => log.Entries.Count(entry => Command.Parser.ParseFrom(entry.Command).NoteChat is not null);
    }

    private static AlertController Create(FakeRaft raft, FakeLog log, FakeSecrets secrets, TimeProvider time)
    {
        var self = new NodeDescription(
            "c1", "n1", "vpn.example.com", "example.com", Path.GetTempPath(), "", new Dictionary<NodeId, string> { [raft.Id] = "n1" });
        var reader = new StatusReader(
            self, raft, log.State, new OwnSightings(), new VpnReporter(new VpnSettings(443)), new DataDisk("/", () => long.MaxValue),
            new DnsAccessReport(), new ControllerRegistry(), new AuxiliaryFiles(NullLogger<AuxiliaryFiles>.Instance), [], time);
        var plans = new AlertPlanReader(secrets, log.State, new AlertDocument([]), NullLogger<AlertPlanReader>.Instance);
        return new AlertController(
            raft, log.State, new FleetProposer(raft, time), reader, plans,
            new Messenger(self, log.State, time, NullLogger<Messenger>.Instance), time,
            NullLogger<AlertController>.Instance);
    }

    private static bool IsOfServers(string text) => text.Contains("has crashed", StringComparison.Ordinal);

    private static Command Mute(string server, bool isOver) => new() { MuteAlerts = new MuteAlerts { Server = server, UntilUnixMs = isOver ? 0 : FleetBuilder.Time * 2 } };

    private static async Task<WebApplication> ListenAsync(ConcurrentQueue<string> heard)
    {
        WebApplication webhook = StubServer.Build();
        webhook.Run(async context => heard.Enqueue((await JsonDocument.ParseAsync(context.Request.Body)).RootElement.GetProperty("text").GetString()!));
        await webhook.StartAsync();
        return webhook;
    }
}
