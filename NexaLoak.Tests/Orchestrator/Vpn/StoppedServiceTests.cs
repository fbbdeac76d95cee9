using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn.Rollouts;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>What the status advises for a VPN service that is down.</summary>
public sealed class StoppedServiceTests
{
    [TestCase(true, "An operator has stopped the VPN service of n3: run 'nexaloak vpn start n3'.")]
    [TestCase(false, "Restart the VPN service of n3.")]
    public void The_remedy_depends_on_whether_an_operator_stopped_it(bool isStopped, string remedy)
    {
        FakeLog log = RolloutLog.Create(3);
        log.Require(
            new Command
            {
                SteerService = new SteerService { Name = "n3", IsStopped = isStopped },
            }
        );
        log.Require(FleetBuilder.Observe(3, isUp: false), proposer: 1);
        log.Require(FleetBuilder.Observe(3, isUp: false), proposer: 2);
        log.Require(FleetBuilder.JudgeService(3, isDown: true));

        Assert.That(FleetSummary.Of(log.State.View.Fleet, RolloutLog.LeaderView).Verdict.You, Does.Contain(remedy));
    }

    [TestCase(true, 59_000, "Handled: By default, a node restarts")]
    [TestCase(true, 60_000, "NeedsYou: Restart")]
    [TestCase(false, 0, "NeedsYou: Restart")]
    public void A_node_that_watches_its_engine_gets_time_to_restart_it(bool watchesEngine, long ageMs, string expected)
    {
        FakeLog log = RolloutLog.Create(3);
        var result = new CheckResult("", watchesEngine ? CheckResult.Engine : CheckResult.Users);
        log.Require(new Command { ReportChecks = new() { Results = { result.ToRecord() } } }, proposer: 3);
        log.Require(FleetBuilder.Observe(3, isUp: false), proposer: 1);
        log.Require(FleetBuilder.Observe(3, isUp: false), proposer: 2);
        log.Require(FleetBuilder.JudgeService(3, isDown: true));

        FleetData fleet = log.State.View.Fleet with { Domain = new(1, "too few serve", "") };

        Verdict verdict = FleetSummary
            .Of(fleet, RolloutLog.LeaderView with { NowUnixMs = fleet.Services["n3"].SinceUnixMs + ageMs })
            .Verdict;

        Assert.That($"{verdict.Level}: {verdict.You}", Does.StartWith(expected));
    }

    [Test]
    public void A_port_that_is_closed_for_a_planned_restart_needs_no_operator()
    {
        FakeLog log = RolloutLog.Create(3);
        log.Require(new Command { DrainForRestart = new() }, proposer: 3);
        log.Require(FleetBuilder.Observe(3, isUp: false), proposer: 1);
        log.Require(FleetBuilder.Observe(3, isUp: false), proposer: 2);
        log.Require(FleetBuilder.JudgeService(3, isDown: true));

        Assert.That(
            FleetSummary.Of(log.State.View.Fleet, RolloutLog.LeaderView).Problems.Select(finding => finding.Problem.Code),
            Does.Contain("draining_for_restart").And.Not.Contain("vpn_down")
        );
    }

    [Test]
    public void Suspended_DNS_updates_need_an_operator_only_until_the_service_answers([Values] bool answers)
    {
        FakeLog log = RolloutLog.Create(3);
        log.Require(FleetBuilder.JudgeService(3, isDown: true));
        log.Require(FleetBuilder.Observe(3, isUp: answers), proposer: 1);
        log.Require(FleetBuilder.Observe(3, isUp: answers), proposer: 2);

        FleetSummary summary = FleetSummary.Of(log.State.View.Fleet with { Domain = new(1, "too few serve", "") }, RolloutLog.LeaderView);

        Assert.That(summary.Problems.Single(finding => finding.Problem.Code == "dns_suspended").Cause, Is.SameAs(summary.Problems[0]));
        Assert.That(summary.Verdict.Level, Is.EqualTo(answers ? VerdictLevel.Handled : VerdictLevel.NeedsYou));
    }

    [TestCase(19_000, "Handled: ")]
    [TestCase(20_000, "NeedsYou: The engine of n3 works, but port 443 is closed.")]
    public void An_engine_that_passes_its_own_checks_needs_no_restart(long ageMs, string expected)
    {
        FakeLog log = RolloutLog.Create(3);
        CheckResult[] passed = [new("", CheckResult.Engine), new("main", "http://first.test/")];
        log.Require(new Command { ReportChecks = new() { Results = { passed.Select(result => result.ToRecord()) } } }, proposer: 3);
        log.Require(FleetBuilder.Observe(3, isUp: false), proposer: 1);
        log.Require(FleetBuilder.Observe(3, isUp: false), proposer: 2);
        log.Require(FleetBuilder.JudgeService(3, isDown: true));
        FleetData fleet = log.State.View.Fleet;

        Verdict verdict = FleetSummary
            .Of(fleet, RolloutLog.LeaderView with { NowUnixMs = fleet.Services["n3"].SinceUnixMs + ageMs })
            .Verdict;

        Assert.That($"{verdict.Level}: {verdict.You}", Does.StartWith(expected));
    }

    [TestCase(7_000, "Handled: The VPN service of n4 is starting")]
    [TestCase(StartupFindings.LimitMs, "NeedsYou: The VPN service of n4 is down")]
    public void A_server_that_has_just_joined_gets_time_to_start(long ageMs, string expected)
    {
        FakeLog log = RolloutLog.Create(3);
        log.Require(FleetBuilder.Register(4), proposer: 4);
        log.Require(FleetBuilder.JudgeService(4, isDown: true));
        NodeView view = RolloutLog.LeaderView with { NowUnixMs = log.State.View.Fleet.Nodes["n4"].RegisteredUnixMs + ageMs };

        Verdict finding = FleetSummary
            .Of(log.State.View.Fleet, view)
            .Problems.Single(one => one.Problem.Code is "vpn_starting" or "vpn_down");

        Assert.That($"{finding.Level}: {finding.Headline}", Is.EqualTo(expected));
    }

    [TestCase(true, 0)]
    [TestCase(false, 1)]
    public void A_crashed_server_takes_commands_as_soon_as_its_node_is_back(bool isBack, int unreached)
    {
        FakeLog log = RolloutLog.Create(3);
        log.Require(FleetBuilder.Judge(3, NodeHealth.Crashed, isBack ? ControlState.Reachable : ControlState.Unreachable));

        Assert.That(UnreachedServers.In(log.State.View.Fleet), Has.Length.EqualTo(unreached));
    }
}
