using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Events;

namespace NexaLoak.Tests.Node;

/// <summary>State machines that do not return.</summary>
[TestFixture]
[Slow]
internal sealed class StateMachineStallTests
{
    private const string Trap = "trap";

    [Test]
    public async Task I10_a_leader_whose_state_machine_alone_hangs_hands_over_and_gets_well_again()
    {
        using var gate = new ManualResetEventSlim();
        await using var cluster = new NodeCluster(3, configure: Impatient);
        RaftNode leader = await cluster.LeaderAsync();
        HangOn(cluster, gate, leader.Id);
        Task<ProposalResult> proposal = leader.ProposeAsync(NodeCluster.Command(Trap)).AsTask();

        await Eventually.Holds(() => leader.Status is { Role: not Role.Leader, IsStateMachineStalled: true }, "it leads no more");
        await cluster.ProposeAsync("between");
        Assert.That((await cluster.LeaderAsync()).Id, Is.Not.EqualTo(leader.Id));
        Assert.That(RaftHealth.Evaluate(leader.Status).Reason, Does.Contain("state machine is stalled"));
        Assert.That(leader.Status.IsReady, Is.False);
        await Assert.ThrowsAsync<OutcomeUnknownException>(() => proposal.WaitAsync(Eventually.Limit));

        gate.Set();
        await cluster.AllHaveApplied("between");
        await Eventually.Holds(() => leader.Status is { IsStateMachineStalled: false, IsReady: true }, "it is back");
        await (await cluster.LeaderAsync()).TransferLeadershipAsync(leader.Id).AsTask().WaitAsync(Eventually.Limit);
        await Eventually.Holds(() => leader.Status.Role == Role.Leader, "it may lead again");
    }

    [Test]
    public async Task A_command_on_which_all_hang_does_not_send_leadership_round()
    {
        using var gate = new ManualResetEventSlim();
        await using var cluster = new NodeCluster(3, configure: Impatient);
        RaftNode leader = await cluster.LeaderAsync();
        HangOn(cluster, gate, cluster.Ids);
        using var limit = new CancellationTokenSource();
        Task<int>[] handedOver = [.. cluster.Nodes.Select(node => CountTransfersAsync(node, limit.Token))];
        Task proposal = leader.ProposeAsync(NodeCluster.Command(Trap)).AsTask();

        await Eventually.Holds(() => cluster.Nodes.All(node => node.Status.IsStateMachineStalled), "all hang");
        TimeSpan since = leader.Status.LeadingFor;
        await Eventually.Holds(() => leader.Status.LeadingFor > since + TimeSpan.FromSeconds(1) || leader.Status.Role != Role.Leader, "time passes");
        await limit.CancelAsync();
        Assert.That(await Task.WhenAll(handedOver), Is.All.Zero);

        gate.Set();
        await Task.WhenAny(proposal).WaitAsync(Eventually.Limit);
        await cluster.ProposeAsync("after");
        await cluster.AllHaveApplied("after");
    }

    [Test]
    public async Task Leadership_is_not_handed_to_a_member_whose_state_machine_hangs()
    {
        using var gate = new ManualResetEventSlim();
        await using var cluster = new NodeCluster(3, configure: Patient);
        RaftNode leader = await cluster.LeaderAsync();
        NodeId hanging = cluster.Ids.First(id => id != leader.Id);
        HangOn(cluster, gate, hanging);
        await leader.ProposeAsync(NodeCluster.Command(Trap));
        await leader.ProposeAsync(NodeCluster.Command("behind"));

        var refusal = await Assert.ThrowsAsync<LeadershipTransferException>(
            () => leader.TransferLeadershipAsync(hanging).AsTask().WaitAsync(Eventually.Limit));
        Assert.That(refusal!.Message, Does.Contain($"state machine of node {hanging}"));
        Assert.That(cluster[hanging].Status.Role, Is.Not.EqualTo(Role.Leader));
        await Eventually.Holds(
            () => leader.Status.Peers.Single(peer => peer.Id == hanging).Applied < leader.Status.AppliedIndex, "the leader shows how far it is");

        gate.Set();
        await cluster.AllHaveApplied("behind");
        await leader.TransferLeadershipAsync(hanging).AsTask().WaitAsync(Eventually.Limit);
    }

    [Test]
    public async Task A_leader_that_stops_hands_over_to_the_member_that_can_serve()
    {
        using var gate = new ManualResetEventSlim();
        await using var cluster = new NodeCluster(3, configure: options => Patient(options) with { StopTimeout = TimeSpan.FromSeconds(20) });
        RaftNode leader = await cluster.LeaderAsync();
        NodeId[] others = [.. cluster.Ids.Where(id => id != leader.Id)];
        HangOn(cluster, gate, others[0]);
        await leader.ProposeAsync(NodeCluster.Command(Trap));

        await cluster.StopAsync(leader.Id);

        await Eventually.Holds(() => cluster[others[1]].Status.Role == Role.Leader, "the one that keeps up leads");
        gate.Set();
    }

    [Test]
    public async Task A_long_restore_and_a_long_capture_are_steps_too()
    {
        using var gate = new ManualResetEventSlim(initialState: true);
        await using var cluster = new NodeCluster(
            1,
            journal => new UnrulyMachine(journal)
            {
                Captures = captured =>
                {
                    gate.Wait(Eventually.Limit);
                    return captured;
                },
                Restores = (machine, content) =>
                {
                    gate.Wait(Eventually.Limit);
                    machine.Restore(content);
                },
            },
            options => Impatient(options) with { Snapshots = new() { Entries = 3 } });
        NodeId id = cluster.Ids[0];
        for (int i = 0; cluster[id].Status.SnapshotIndex == 0; i++)
        {
            await cluster.ProposeAsync($"{i}");
        }

        gate.Reset();
        RaftNode node = await cluster.LeaderAsync();
        await Eventually.Holds(
            () =>
            {
                node.TryForward(NodeCluster.Command("more"));
                return node.Status.IsStateMachineStalled;
            },
            "the capture takes long");
        gate.Set();
        await Eventually.Holds(() => !node.Status.IsStateMachineStalled, "it has returned");
        await cluster.StopAsync(id);

        gate.Reset();
        cluster.Start(id);
        await Eventually.Holds(() => cluster[id].Status.IsStateMachineStalled, "the restore takes long");
        gate.Set();
        await cluster.ProposeAsync("after");
        await Eventually.Holds(() => !cluster[id].Status.IsStateMachineStalled, "it has returned");
    }

    private static async Task<int> CountTransfersAsync(RaftNode node, CancellationToken limit)
    {
        int count = 0;
        try
        {
            await foreach (RaftEvent told in node.WatchAsync(limit))
            {
                count += told is SteppedDown { Reason: StepDownReason.Transferred } ? 1 : 0;
            }
        }
        catch (OperationCanceledException)
        {
            // The test has seen enough.
        }

        return count;
    }

    private static RaftNodeOptions Impatient(RaftNodeOptions options) => Calm(options) with { MaxApplyStallTicks = 20 };

    private static RaftNodeOptions Patient(RaftNodeOptions options) => Calm(options) with { MaxApplyStallTicks = int.MaxValue };

    /// <summary>Elections that a busy machine causes would hide what is tested.</summary>
    private static RaftNodeOptions Calm(RaftNodeOptions options)
        => options with { TickInterval = TimeSpan.FromMilliseconds(20), Raft = options.Raft with { ElectionTicks = 150 } };

    private static void HangOn(NodeCluster cluster, ManualResetEventSlim gate, params NodeId[] ids)
    {
        foreach (NodeId id in ids)
        {
            cluster.Machines[id].BeforeApply = command =>
            {
                if (command == Trap)
                {
                    gate.Wait(Eventually.Limit);
                }
            };
        }
    }
}
