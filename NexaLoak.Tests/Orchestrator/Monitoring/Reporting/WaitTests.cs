using System.Collections.Immutable;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.Monitoring.Reporting;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Orchestrator.Monitoring.Reporting;

/// <summary>No wait is called fine forever.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class WaitTests
{
    private const long Start = FleetBuilder.Time;
    private const long Minute = TimeSpan.MillisecondsPerMinute;

    private static readonly NodeView View = new()
    {
        Name = "n1",
        Leader = "n2",
        IsFresh = true,
        Members = ImmutableSortedDictionary<ulong, string>.Empty,
        StartedUnixMs = Start,
        NowUnixMs = Start,
    };

    [TestCase("new", 5, "n3 is being tested", "n3 has not passed the connection test", "'nexaloak doctor' on n3")]
    [TestCase("rebooted", 65, "n3 is being tested", "n3 has not passed the connection test", "'nexaloak doctor' on n3")]
    [TestCase("answering", 15, "n3 is being tested", "n3 has not passed the connection test", "'nexaloak doctor' on n3")]
    [TestCase("unpublished", 10, "n1, n2 and n3 are not in DNS yet", null, "nexaloak servers logs n2")]
    [TestCase("adopted", 10, "The fleet is adopting the DNS records of n3", null, "nexaloak servers logs n2")]
    [TestCase("promoted", 10, "n3 is being promoted to voter", null, "Raft port")]
    [TestCase("leaving", 70, "n3 is leaving the fleet", null, "nexaloak servers admit")]
    [TestCase("ordered", 20, "n3 is ordered", null, "nexaloak clouds delete n3")]
    [TestCase("lost", 40, "n3 has crashed", "n3 has crashed, without a replacement", "nexaloak servers replace")]
    [TestCase("behind", 5, "n1 is catching up with the fleet", null, "'nexaloak doctor' on n1")]
    [TestCase("exited", 1, "The VPN service of n1 has exited", "The VPN service of n1 has exited, and has not restarted", "port in use")]
    [TestCase(
        "exited",
        1,
        "The VPN service of n1 has exited",
        "The VPN service of n1 has exited, and has not restarted",
        "'nexaloak upgrade' with the previous package"
    )]
    [TestCase("exit node", 5, "The VPN service of n1 is being tested", null, "'nexaloak doctor' on n1")]
    public void A_wait_needs_the_operator_from_its_limit_on(string wait, int minutes, string before, string? after, string remedy)
    {
        (FleetData fleet, NodeView view) = Begin(wait);
        IEnumerable<string> waits = ObservedWaits.Of(fleet, view.Name, !view.IsFresh, view.Vpn);
        view = view with { WaitStarts = waits.ToImmutableDictionary(key => key, _ => Start) };
        Verdict At(long ms, string headline) =>
            FleetSummary.Of(fleet, view with { NowUnixMs = Start + ms }).Problems.Single(finding => finding.Headline == headline);

        Verdict waiting = At((minutes * Minute) - 1, before);
        Verdict overdue = At(minutes * Minute, after ?? $"{before} (overdue)");

        Assert.That((waiting.Level, waiting.You), Is.EqualTo((VerdictLevel.Handled, "Nothing to do.")));
        Assert.That(overdue.Level, Is.EqualTo(VerdictLevel.NeedsYou));
        Assert.That(overdue.You, Does.Contain(remedy));
    }

    [Test]
    public void A_new_server_that_never_passes_its_test_raises_an_alert([Values(4, 5)] int minutes)
    {
        IReadOnlyList<Alarm> alarms = Alarms.Of(Begin("new").Fleet, View with { NowUnixMs = Start + (minutes * Minute) });

        Assert.That(alarms.Any(alarm => alarm.Server == "n3"), Is.EqualTo(minutes == 5));
    }

    [Test]
    public void The_time_of_an_operators_stop_does_not_count_as_a_wait_for_the_engine([Values] bool isStopped)
    {
        (FleetData fleet, NodeView view) = Begin("exited");
        fleet = fleet with { Services = fleet.Services.SetItem("n1", ServiceVerdict.None with { IsStopped = isStopped }) };

        Assert.That(ObservedWaits.Of(fleet, "n1", false, view.Vpn).Contains(ObservedWaits.EngineRestart("n1")), Is.EqualTo(!isStopped));
    }

    [Test]
    public async Task A_node_times_the_waits_whose_start_the_state_lacks()
    {
        (var time, var log, var vpn) = (new ManualTimeProvider(), new FakeLog(), new VpnReporter(new VpnSettings(443)));
        long stopped = time.GetUtcNow().ToUnixTimeMilliseconds();
        vpn.OnStopped("exit code 1");
        var self = new NodeDescription("c1", "n1", "vpn.example.com", "example.com", "", "", new Dictionary<NodeId, string>());
        var timer = new WaitTimer(self, new FakeRaft(log), log.State, vpn, time, NullLogger<WaitTimer>.Instance);
        await using var running = RunningWork.Start(timer);
        NodeView Look() => timer.AddToView(View, FleetData.Empty);

        await Eventually.Holds(() => !Look().WaitStarts.IsEmpty, "the wait is noticed");
        await time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(25));
        Assert.That(Look().WaitStarts[ObservedWaits.EngineRestart("n1")], Is.EqualTo(stopped));

        vpn.OnRunning();
        await time.AdvanceUntilAsync(() => Look().WaitStarts.IsEmpty, "the wait ends");
    }

    private static (FleetData Fleet, NodeView View) Begin(string wait)
    {
        var log = new FakeLog();
        log.AddHealthyNodes(3);
        log.Send(FleetBuilder.Agree());
        log.Send(new Command { SetVoters = new SetVoters { RaftIds = { 1, 2, 3 } } });
        FleetData fleet = log.State.View.Fleet;
        FleetNode node = fleet.Nodes["n3"];
        FleetNode crashed = node with { Health = NodeHealth.Crashed };
        FleetData With(FleetNode changed) => fleet with { Nodes = fleet.Nodes.SetItem(changed.Name, changed) };
        return wait switch
        {
            "new" => (With(node with { Health = NodeHealth.Unknown }), View),
            "rebooted" => (With(crashed), View with { RecoveryMs = 60 * Minute }),
            "answering" => (fleet with { Services = fleet.Services.SetItem("n3", ServiceVerdict.None.Lose(Start / 2)) }, View),
            "unpublished" => (fleet, View),
            "adopted" => (fleet with { Names = new() { Found = [new("vpn.example.com", node.Address, "r1") { IsWanted = true }] } }, View),
            "promoted" => (With(node with { SummonedUnixMs = Start }), View),
            "leaving" => (With(node with { DrainedUnixMs = Start, RemovalDueUnixMs = Start + (60 * Minute) }), View),
            "ordered" => (Provisioned(fleet, MachineStage.Ordered), View),
            "lost" => (Provisioned(With(crashed with { Control = ControlState.Unreachable }), MachineStage.Serving), View),
            "behind" => (fleet, View with { IsFresh = false }),
            "exited" => (fleet, View with { Vpn = new VpnReport(VpnServiceState.Stopped, "", 1, "port in use", "") }),
            _ => (fleet, View with { IsExit = true }),
        };
    }

    private static FleetData Provisioned(FleetData fleet, MachineStage stage)
    {
        var machine = new Machine
        {
            Id = "order",
            Name = "n3",
            Cloud = "cloud",
            Region = "region",
            Stages = [new StageTime(stage, Start)],
        };
        return fleet with { Machines = fleet.Machines.With(machine) with { Limits = new MachineLimits(9, 9, 9, 10_000) } };
    }
}
