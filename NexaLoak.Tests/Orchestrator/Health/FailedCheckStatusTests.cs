using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>The status of servers that stay in service although their checks fail, because no other server passes them.</summary>
internal sealed class FailedCheckStatusTests
{
    private static readonly CheckResult Failed = new("users", "http://first.test/", CheckStage.Egress, "no data comes back");
    private static readonly CheckResult Passed = new("users", "http://second.test/");

    private static readonly NodeView View = new()
    {
        Name = "n1",
        Members = ImmutableSortedDictionary<ulong, string>.Empty.Add(1, "n1"),
        NowUnixMs = FleetBuilder.Time + 60_000,
        IsFresh = true,
        Sightings = ImmutableDictionary<string, ServiceReport>.Empty.Add("n1", new(ServiceState.Up, 1)),
    };

    [Test]
    public void Servers_that_all_fail_a_check_are_down([Values(1, 3)] int count, [Values] bool isRequest)
    {
        CheckResult failure = isRequest ? Failed : new CheckResult("", CheckResult.Engine, CheckStage.Engine, "it does not answer");
        FleetData fleet = Reporting(count, failure);
        var summary = FleetSummary.Of(fleet, View);

        Assert.That(
            summary.Servers.Select(server => (server.State, server.SinceUnixMs)),
            Has.All.EqualTo((ServerState.Down, FleetBuilder.Time))
        );
        Assert.That(summary.Servers.Select(server => server.Why), Has.All.StartWith($"failed check: {failure.Fault}"));
        Assert.That(summary.Verdict.Headline, Does.Contain("fails on all servers"));
        Assert.That(Alarms.Of(fleet, View).Select(alarm => alarm.Key), Has.None.StartWith("server/"), "one alert covers them all");
    }

    [Test]
    public void A_server_that_users_can_use_stays_healthy()
    {
        Assert.That(StateOf(Reporting(1, Failed, Passed), View), Is.EqualTo(ServerState.Healthy), "one target works");
        Assert.That(StateOf(Reporting(1, Failed with { IsAdvisory = true }), View), Is.EqualTo(ServerState.Healthy));
        Assert.That(
            StateOf(Reporting(1, Failed), View with { NowUnixMs = FleetBuilder.Time + 5_000 }),
            Is.EqualTo(ServerState.Healthy),
            "the engine may be restarting"
        );
    }

    [Test]
    public void A_change_on_trial_is_suspected_only_where_the_server_worked_before([Values] bool servedBefore, [Values] bool isExit)
    {
        FleetData fleet = Reporting(1, Failed);
        var step = new VpnStep(VpnStepPhase.Testing, FleetBuilder.Time) { WasServing = servedBefore };
        fleet = fleet with { VpnRollout = fleet.VpnRollout with { IsActive = true, Steps = fleet.VpnRollout.Steps.Add("n1", step) } };

        Assert.That(
            FleetSummary.Of(fleet, View with { IsExit = isExit }).Verdict.You,
            Does.Contain(servedBefore ? "Wait for the result of the rollout" : "firewall")
        );
    }

    [Test]
    public void A_hung_engine_is_named_with_the_command_that_restarts_it([Values] bool isPortDown, [Values] bool isExit)
    {
        FakeLog log = LogReporting(1, new CheckResult("", CheckResult.Engine, CheckStage.Engine, "it does not answer"));
        log.Send(FleetBuilder.See(1, isPortDown ? ServiceState.Down : ServiceState.Up));
        log.Send(FleetBuilder.JudgeService(1, isPortDown));
        FleetData fleet = log.State.View.Fleet;

        Assert.That(
            FleetSummary.Of(fleet, View with { IsExit = isExit }).Verdict.You,
            Does.Contain("n1 hangs").And.Contain("'nexaloak vpn restart n1'")
        );
    }

    [TestCase("it does not answer", "", "give it a minute")]
    [TestCase(CheckResult.HungAgain, "", "'nexaloak vpn restart n1'")]
    [TestCase("it does not answer", "Restart the data plane.", "Restart the data plane.")]
    public void The_operator_waits_only_for_a_restart_that_will_come(string detail, string hostError, string expected)
    {
        FakeLog log = LogReporting(1, new CheckResult("", CheckResult.Engine, CheckStage.Engine, detail));
        log.Send(FleetBuilder.See(1, ServiceState.Down));
        log.Send(FleetBuilder.JudgeService(1, isDown: true));
        NodeView view = View with { NowUnixMs = FleetBuilder.Time, Vpn = View.Vpn with { HostError = hostError } };

        Assert.That(FleetSummary.Of(log.State.View.Fleet, view).Verdict.You, Does.Contain(expected));
    }

    [Test]
    public void An_exit_node_does_not_claim_to_serve()
    {
        var summary = FleetSummary.Of(Extract.For(Reporting(3, Failed), "n1"), View with { IsExit = true });

        Assert.That(summary.Servers.Single().State, Is.EqualTo(ServerState.Down));
        Assert.That(summary.Verdict.Headline, Is.EqualTo("n1 fails the egress check"));
    }

    [Test]
    public void Without_a_leader_an_open_port_does_not_outweigh_the_last_checks()
    {
        ServerSummary own = FleetSummary.Of(Reporting(3, Failed), View with { IsFresh = false }).Servers[0];

        Assert.That(own.State, Is.EqualTo(ServerState.Unknown));
        Assert.That(own.Why, Does.Contain("last known status: down"));
    }

    private static ServerState StateOf(FleetData fleet, NodeView view) => FleetSummary.Of(fleet, view).Servers.Single().State;

    private static FleetData Reporting(int count, params CheckResult[] results) => LogReporting(count, results).State.View.Fleet;

    private static FakeLog LogReporting(int count, params CheckResult[] results)
    {
        var log = new FakeLog();
        log.AddHealthyNodes(count);
        log.Send(FleetBuilder.Agree());
        for (int node = 1; node <= count; node++)
        {
            var report = new ReportChecks { Results = { results.Select(result => result.ToRecord()) } };
            Assert.That(log.Send(new Command { ReportChecks = report }, (ulong)node).Accepted);
        }

        return log;
    }
}
