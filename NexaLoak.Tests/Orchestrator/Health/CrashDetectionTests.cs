using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Replication;

namespace NexaLoak.Tests.Orchestrator.Health;

[TestFixture]
internal sealed class CrashDetectionTests
{
    private static readonly TimeSpan LongAgo = TimeSpan.FromMinutes(1);

    [Test]
    public async Task Verdicts_are_replicated_once_and_show_as_incidents()
    {
        var time = new ManualTimeProvider();
        var log = new FakeLog();
        var raft = new FakeRaft(log);
        log.AddHealthyNodes(3);
        await using RunningWork detection = Detection(raft, log, time);

        raft.Lead(1, LongAgo, Peer(2, 0), Peer(3, 6));
        await time.AdvanceUntilAsync(() => Node(log).Control == ControlState.Unreachable, "the silent node is judged unreachable");
        Assert.That(Node(log).Health, Is.EqualTo(NodeHealth.Healthy), "it still serves");

        log.Send(FleetBuilder.See(3, ServiceState.Down), 1);
        log.Send(FleetBuilder.See(3, ServiceState.Down), 2);
        await time.AdvanceUntilAsync(() => Node(log).Health == NodeHealth.Crashed, "it is judged crashed");
        int commands = log.Entries.Count;
        await time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(10));
        Assert.That(log.Entries, Has.Count.EqualTo(commands), "a verdict that stands is not repeated");

        raft.Lead(1, LongAgo, Peer(2, 0), Peer(3, 0));
        log.Send(FleetBuilder.See(3, ServiceState.Up), 1);
        log.Send(FleetBuilder.See(3, ServiceState.Up), 2);
        long since = time.GetTimestamp();
        await time.AdvanceUntilAsync(() => Node(log).Health == NodeHealth.Healthy, "it recovers");
        Assert.That(time.GetElapsedTime(since), Is.GreaterThanOrEqualTo(TimeSpan.FromSeconds(5)));

        IncidentKind[] expected = [IncidentKind.ControlLost, IncidentKind.Crashed, IncidentKind.ControlRestored, IncidentKind.Recovered];
        Assert.That(log.State.View.Fleet.Incidents.TakeLast(4).Select(incident => incident.Kind), Is.EqualTo(expected));
    }

    [Test]
    public async Task A_deposed_leader_goes_on_after_its_verdict_was_refused()
    {
        var time = new ManualTimeProvider();
        var log = new FakeLog();
        var raft = new FakeRaft(log);
        log.AddHealthyNodes(2);
        await using RunningWork detection = Detection(raft, log, time);

        raft.Lead(1, LongAgo, Peer(2, 6));
        log.Leader = null;
        await time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(2));
        log.Leader = raft;
        await time.AdvanceUntilAsync(() => log.State.View.Fleet.Nodes["n2"].Control == ControlState.Unreachable, "it judges once it can");
    }

    [Test]
    public async Task A_voter_that_is_heard_but_receives_nothing_does_not_keep_another_from_recovering([Values(0ul, 7ul)] ulong match)
    {
        var time = new ManualTimeProvider();
        var log = new FakeLog();
        var raft = new FakeRaft(log);
        log.AddHealthyNodes(3);
        log.Send(FleetBuilder.Judge(1, NodeHealth.Crashed, ControlState.Reachable));
        log.Send(FleetBuilder.See(1, ServiceState.Up), 2);
        log.Send(FleetBuilder.See(1, ServiceState.Down), 3);
        await using RunningWork detection = Detection(raft, log, time);

        raft.Lead(1, LongAgo, Peer(2, 0), Peer(3, 0));
        Replicate(raft, lastIndex: 9, Peer(3, 0) with { Match = match });
        await time.AdvanceUntilAsync(() => log.State.View.Fleet.Nodes["n1"].Health == NodeHealth.Healthy, "the leader recovers");
        Assert.That(Node(log).Control, Is.EqualTo(ControlState.Unreachable));

        Replicate(raft, lastIndex: 9, Peer(3, 0) with { Match = 8 });
        await time.AdvanceUntilAsync(() => Node(log).Control == ControlState.Reachable, "it receives entries again");
    }

    [Test]
    public async Task A_voter_that_is_catching_up_keeps_its_contact([Values] bool isBySnapshot)
    {
        var time = new ManualTimeProvider();
        var log = new FakeLog();
        var raft = new FakeRaft(log);
        log.AddHealthyNodes(3);
        int commands = log.Entries.Count;
        await using RunningWork detection = Detection(raft, log, time);

        raft.Lead(1, LongAgo, Peer(2, 0), Peer(3, 0));
        for (ulong match = 1; match < 9; match++)
        {
            PeerStatus peer = isBySnapshot ? Peer(3, 0) with { State = ProgressState.Snapshot } : Peer(3, 0) with { Match = match };
            Replicate(raft, lastIndex: 9, peer);
            await time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(2));
        }

        Assert.That(log.Entries, Has.Count.EqualTo(commands));
    }

    private static void Replicate(FakeRaft raft, ulong lastIndex, PeerStatus third) =>
        raft.Alter(status => status with { LastIndex = lastIndex, Peers = [Peer(2, 0) with { Match = lastIndex }, third] });

    private static RunningWork Detection(FakeRaft raft, FakeLog log, ManualTimeProvider time) =>
        RunningWork.Start(new CrashDetection(raft, log.State, new FleetProposer(raft, time), new Contacts(time), new HealthOptions(), time, NullLogger<CrashDetection>.Instance));

    private static FleetNode Node(FakeLog log) => log.State.View.Fleet.Nodes["n3"];

    private static PeerStatus Peer(ulong id, int silence) => new(new NodeId(id), 0, 1, ProgressState.Replicate, TimeSpan.FromSeconds(silence));
}
