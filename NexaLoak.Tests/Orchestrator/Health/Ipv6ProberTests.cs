using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>n1 and n3 watch the IPv6 address of n2.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class Ipv6ProberTests : IIpv6Probe, IAddressVerifier
{
    private readonly FakeLog _log = new();
    private readonly ManualTimeProvider _time = new();
    private volatile string _unreachable = "";
    private volatile string _keyOfN2At = "";

    private FleetData Fleet => _log.State.View.Fleet;

    private ServiceState State => Ipv6Probes.StateOf(Fleet, "n2");

    [SetUp]
    public void CreateFleet()
    {
        _log.AddHealthyNodes(3);
        _log.Send(FleetBuilder.Agree());
        _log.Send(FleetBuilder.Observe(2, isUp: true), proposer: 1);
        _log.Send(FleetBuilder.Observe(2, isUp: true), proposer: 3);
        Announce(2, Address(2));
    }

    [Test]
    public async Task A_server_reports_a_broken_route_and_withdraws_its_own_closed_port()
    {
        _unreachable = Address(2);
        await using RunningWork running = StartProber();
        await _time.AdvanceUntilAsync(() => State == ServiceState.Down, "the route is reported as broken");
        _unreachable = "";
        await _time.AdvanceUntilAsync(() => State == ServiceState.Up, "the route works again");
        _unreachable = Address(1);
        await _time.AdvanceUntilAsync(() => !Fleet.Ipv6.ContainsKey("n1") && Fleet.Ipv6Reports.IsEmpty, "n1 withdraws");
    }

    [Test]
    public async Task A_changed_address_works_only_once_the_servers_key_answers_there([Values] bool isWithdrawnFirst)
    {
        await using RunningWork running = StartProber();
        await _time.AdvanceUntilAsync(() => Ipv6Probes.ResultOf(Fleet, "n1", "n2") is true, "the first address needs no proof");

        Announce(2, isWithdrawnFirst ? "" : Address(2));
        Announce(2, Address(9));
        await _time.AdvanceUntilAsync(() => State == ServiceState.Down, "an open port is not enough");
        _keyOfN2At = Address(9);
        await _time.AdvanceUntilAsync(() => State == ServiceState.Up, "the key has answered");

        Announce(2, "");
        Announce(2, Address(9));
        Assert.That(Fleet.Nodes["n2"].MustProveIpv6, Is.False, "after an outage");
    }

    [Test]
    public void A_server_cannot_keep_the_address_of_one_that_is_down()
    {
        Announce(2, "");
        Announce(1, Address(2));
        Assert.That(Fleet.Nodes["n1"].MustProveIpv6, Is.True);

        Announce(2, Address(2));
        Announce(1, Address(2));

        Assert.That(Fleet.Ipv6, Is.EquivalentTo([KeyValuePair.Create("n2", Address(2))]));
    }

    [Test]
    public void A_result_from_before_a_change_proves_nothing()
    {
        Announce(2, Address(9));
        Announce(2, Address(2));

        Report(3, isUp: true);

        Assert.That(State, Is.EqualTo(ServiceState.Unknown));
        Assert.That(Extract.For(Fleet, "n3").Nodes["n2"].MustProveIpv6, Is.True);
    }

    [Test]
    public void One_live_watcher_that_reaches_the_current_address_is_enough()
    {
        Report(1, isUp: false);
        Report(3, isUp: true);
        Assert.That(State, Is.EqualTo(ServiceState.Up));
        _log.Send(FleetBuilder.Judge(3, NodeHealth.Crashed, ControlState.Unreachable));
        Assert.That(State, Is.EqualTo(ServiceState.Down));
        Announce(2, Address(9));
        Assert.That(State, Is.EqualTo(ServiceState.Unknown));
    }

    [Test]
    public void An_exit_node_learns_an_address_only_if_it_has_to_probe_it()
    {
        Assert.That(Extract.For(Fleet, "n3").Ipv6, Is.Empty);
        Report(3, isUp: true);
        FleetData view = Extract.For(Fleet, "n3");
        Assert.That(Ipv6Probes.TargetsOf(view, "n3").Select(node => node.Name), Is.EqualTo(["n2"]));
        Assert.That(Ipv6Probes.ResultOf(view, "n3", "n2"), Is.True);
    }

    Task<bool> IIpv6Probe.AnswersAsync(IPEndPoint target, CancellationToken cancellationToken) =>
        Task.FromResult(target.Address.ToString() != _unreachable);

    Task<bool> IAddressVerifier.AnswersAsync(FleetNode server, string address, CancellationToken cancellationToken) =>
        Task.FromResult(server.Name == "n2" && address == _keyOfN2At);

    private static string Address(ulong node) => $"2001:db8::{node}";

    private RunningWork StartProber()
    {
        var raft = new FakeRaft(_log, id: 1);
        raft.Lead(1);
        raft.Alter(status => status with { IsReady = true });
        var proposer = new FleetProposer(raft, _time);
        return RunningWork.Start(
            new Ipv6Prober(() => Address(1), this, this, raft, _log.State, proposer, _time, NullLogger<Ipv6Prober>.Instance)
        );
    }

    private void Announce(ulong node, string address) => _log.Send(new Command { AnnounceIpv6 = new() { Address = address } }, node);

    private void Report(ulong watcher, bool isUp)
    {
        Announce(watcher, Address(watcher));
        var result = new Ipv6Observation { Address = Address(2), IsUp = isUp };
        _log.Send(new Command { ReportIpv6 = new() { Observations = { result } } }, watcher);
    }
}
