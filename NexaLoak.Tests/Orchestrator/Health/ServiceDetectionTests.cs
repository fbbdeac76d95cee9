using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Replication;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>Three nodes; the service of the third fails.</summary>
[TestFixture]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class ServiceDetectionTests
{
    private static readonly TimeSpan LongAgo = TimeSpan.FromMinutes(1);

    private readonly ManualTimeProvider _time = new();
    private readonly FakeLog _log = new();
    private readonly FakeRaft _raft;

    public ServiceDetectionTests() => _raft = new FakeRaft(_log);

    [Test]
    public async Task A_service_that_comes_and_goes_has_to_serve_for_longer_each_time()
    {
        Begin();
        await using RunningWork detection = Detection(_raft);
        foreach (int seconds in (int[])[5, 10, 20])
        {
            See(isUp: false, term: 1);
            await _time.AdvanceUntilAsync(() => IsDown, "it is lost");
            See(isUp: true, term: 1);
            long since = _time.GetTimestamp();
            await _time.AdvanceUntilAsync(() => !IsDown, "it is back");
            Assert.That(_time.GetElapsedTime(since), Is.GreaterThanOrEqualTo(TimeSpan.FromSeconds(seconds)).And.LessThan(TimeSpan.FromSeconds(seconds + 5)));
        }
    }

    [Test]
    public async Task A_new_leader_goes_by_what_was_said_in_its_own_term()
    {
        Begin();
        See(isUp: false, term: 1);
        var next = new FakeRaft(_log, id: 2);
        next.Lead(2, LongAgo, Peer(1), Peer(3));
        await using RunningWork detection = Detection(next);
        await _time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(20));
        Assert.That(IsDown, Is.False, "what was said to the last leader may be over");

        See(isUp: false, term: 2);
        await _time.AdvanceUntilAsync(() => IsDown, "it is lost once the observers have said so again");
    }

    [Test]
    public async Task A_change_of_the_leader_neither_restores_nor_forgets_a_loss()
    {
        Begin();
        See(isUp: true, term: 1);
        _log.Send(FleetBuilder.JudgeService(3, isDown: true));
        var next = new FakeRaft(_log, id: 2);
        next.Lead(2, LongAgo, Peer(1), Peer(3));
        await using RunningWork detection = Detection(next);
        await _time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(20));
        Assert.That(IsDown, Is.True);

        See(isUp: true, term: 2);
        await _time.AdvanceUntilAsync(() => !IsDown, "it is back once it has served under this leader");
    }

    [Test]
    public async Task A_fleet_with_a_node_that_does_not_know_the_verdict_gets_none()
    {
        _log.AddHealthyNodes(3);
        _raft.Lead(1, LongAgo, Peer(2), Peer(3));
        _log.Send(FleetBuilder.See(3, ServiceState.Down), 1);
        _log.Send(FleetBuilder.See(3, ServiceState.Down), 2);
        int commands = _log.Entries.Count;
        await using RunningWork detection = Detection(_raft);
        await _time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(10));
        FleetData fleet = _log.State.View.Fleet;
        Assert.That(_log.Entries, Has.Count.EqualTo(commands), "nothing is proposed that would be refused");
        Assert.That(fleet.Server(fleet.Nodes["n3"]).Condition, Is.EqualTo(NodeCondition.ServiceDown), "it is shown");
        Assert.That(fleet.Server(fleet.Nodes["n3"]).OutOfServiceReason, Is.EqualTo(UnassignReason.Unspecified), "and keeps its record");
    }

    private bool IsDown => _log.State.View.Fleet.Services.GetValueOrDefault("n3") is { IsDown: true };

    private static PeerStatus Peer(ulong id) => new(new NodeId(id), 0, 1, ProgressState.Replicate, TimeSpan.Zero);

    private void Begin()
    {
        _log.AddHealthyNodes(3);
        _log.Send(FleetBuilder.Agree());
        _raft.Lead(1, LongAgo, Peer(2), Peer(3));
    }

    private void See(bool isUp, ulong term)
    {
        _log.Send(FleetBuilder.Observe(3, isUp), 1, term);
        _log.Send(FleetBuilder.Observe(3, isUp), 2, term);
    }

    private RunningWork Detection(FakeRaft raft) => RunningWork.Start(new ServiceDetection(
        raft, _log.State, new FleetProposer(raft, _time), new Contacts(_time), new HealthOptions(), _time, NullLogger<ServiceDetection>.Instance));
}
