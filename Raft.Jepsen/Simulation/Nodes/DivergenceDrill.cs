using Raft.Core.Consensus;
using Raft.Core.Groups;
using Raft.Core.Node;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>One replica of a group gets another checksum. A majority isolates it; without one, all report it and serve on.</summary>
internal sealed class DivergenceDrill(NodeWorld world, NodeCluster cluster, NodeOperator @operator, GroupId group)
    : Drill(world, cluster, "N18 divergence")
{
    /// <summary>The interval, and the waits for the answers of two comparisons.</summary>
    private long Limit => Cluster.Plan.ChecksumInterval + (5 * NodePlan.MaxElectionTimeout);

    private NodeHost[] Holders => [.. Cluster.Hosts.Where(static host => !host.IsWitness)];

    private NodeHost? GroupLeader => Array.Find(Holders, host => NodeOf(host)?.Status.Role == Role.Leader);

    public void Run()
    {
        // A replica that was copied from another counts as independent only after it has agreed in one comparison.
        World.Run(Limit);
        NodeHost damaged = (World.OneIn(2) ? GroupLeader : null) ?? World.Pick(Holders);
        int agreeing = Members.Voters.Count(voter => voter != damaged.Id && Members.IsFullVoter(voter));
        if (agreeing == 0)
        {
            return;
        }

        World.Log($"drill: the state of node {damaged.Id} in group {group} is damaged");
        (Cluster.Damaged, damaged.DamagedGroup) = (damaged, group);
        if (agreeing == 1 && Members.IsFullVoter(damaged.Id))
        {
            RequireDispute();
        }
        else
        {
            RequireIsolation(damaged);
        }

        // Either the replica is rebuilt, or a later comparison agrees.
        if (World.OneIn(2) || !@operator.TryWipe(damaged))
        {
            damaged.DamagedGroup = null;
        }
    }

    private IRaft? NodeOf(NodeHost host) => host.Process?.NodeOf(group);

    private Task Settle(ValueTask call)
    {
        Task task = call.AsTask();
        World.Run(5 * Tick, () => task.IsCompleted);
        return task;
    }

    private Task Read(NodeHost host) =>
        Settle(NodeOf(host)!.ReadBarrierAsync(World.Pick([ReadConsistency.Linearizable, ReadConsistency.Stale])));

    private void RequireDispute()
    {
        World.Count(NodeOccurrence.StateDisputed);
        Require(World.Run(Limit, () => Holders.All(host => NodeOf(host)!.Status.IsStateDisputed)), "not every replica reports the dispute");
        foreach (NodeHost host in Holders)
        {
            Require(
                host.Process!.Health.State == RaftHealthState.Degraded && Read(host).IsCompletedSuccessfully,
                $"without a majority for one checksum, node {host.Id} is not degraded, or serves no read"
            );
        }
    }

    private void RequireIsolation(NodeHost damaged)
    {
        World.Count(NodeOccurrence.StateDiverged);
        Require(World.Run(Limit, () => NodeOf(damaged)!.Status.IsStateDiverged), $"node {damaged.Id} does not learn that it has diverged");
        RequireNoService(damaged);
        Require(
            World.Run(Limit, () => GroupLeader is { } leader && NodeOf(leader)!.Status.DivergedMembers.Contains(damaged.Id)),
            $"no other node leads and reports node {damaged.Id}"
        );
        Task transfer = Settle(NodeOf(GroupLeader!)!.TransferLeadershipAsync(damaged.Id));
        Require(transfer.Exception?.InnerException is LeadershipTransferException, "a transfer to a diverged replica is not refused");

        // The verdict has reached the disk by then.
        World.Run(Tick);
        damaged.Crash();
        World.Run(Tick);
        damaged.Start();
        Require(World.Run(Limit, () => NodeOf(damaged) is not null), $"node {damaged.Id} does not open its replica again");
        RequireNoService(damaged);
    }

    private void RequireNoService(NodeHost damaged)
    {
        RaftStatus status = NodeOf(damaged)!.Status;
        bool isReported = damaged.Process!.Health.State != RaftHealthState.Healthy;
        Require(
            status is { IsStateDiverged: true, IsReady: false }
                && RaftHealth.Evaluate(status).State == RaftHealthState.Unhealthy
                && isReported,
            $"node {damaged.Id} has diverged, but is ready or not unhealthy"
        );
        Require(Read(damaged).Exception?.InnerException is NotLeaderException, $"node {damaged.Id} has diverged, but refuses no read");
    }
}
