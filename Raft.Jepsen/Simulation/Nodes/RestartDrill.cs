using Raft.Core.Groups;
using Raft.Core.Node;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>A restart lets no follower evade a checksum comparison or its readmission.</summary>
internal sealed class RestartDrill(NodeWorld world, NodeCluster cluster, NodeOperator @operator) : Drill(world, cluster, "N22 restarts")
{
    private const long Limit = 10 * NodePlan.MaxElectionTimeout;

    public void Run()
    {
        if (Successors.Length < 2)
        {
            return;
        }

        NodeHost host = World.Pick(Successors);
        if (Cluster.Plan.HasChecksums && World.OneIn(2))
        {
            RestartWithWrongState(host, World.Pick(host.Process!.Replicas).Ledger.Group);
        }
        else if (@operator.TryWipe(host))
        {
            RestartWhileRejoining(host);
        }
    }

    private void RestartWithWrongState(NodeHost host, GroupId group)
    {
        // A replica that was copied from another counts as independent only after it has agreed in one comparison.
        World.Run(Cluster.Plan.ChecksumInterval + Limit);
        World.Count(NodeOccurrence.RestartWithWrongState);
        host.Crash();
        (Cluster.Damaged, host.DamagedGroup) = (host, group);
        host.Start();
        Require(World.Run(Limit, () => host.Process!.NodeOf(group) is not null), $"node {host.Id} does not open its replica");
        IRaft node = host.Process!.NodeOf(group)!;
        Task read = node.WhenReadyAsync();
        World.Run(Limit, () => read.IsCompleted || node.Status is { IsReady: true } or { IsStateDiverged: true });
        Require(node.Status.IsStateDiverged && !read.IsCompleted, $"node {host.Id} serves with a wrong state, or is not compared");
        host.DamagedGroup = null;

        // Only a restart ends the refusal of a replica that has not reproduced its own state.
        if (node.Status.StateRefusal is not null)
        {
            host.Crash();
            host.Start();
        }
    }

    private void RestartWhileRejoining(NodeHost host)
    {
        Require(World.Run(Limit, () => host.Process?.Node.Status.IsRejoining == true), $"wiped node {host.Id} does not rejoin");
        Isolate(host.Id, 8 * Tick);
        World.Run(4 * Tick);
        if (host.Process!.Node.Status.IsRejoining)
        {
            World.Count(NodeOccurrence.RestartWhileRejoining);
            host.Crash();
            host.Start();
            World.Run(2 * Tick);
            Require(host.Process!.Node.Status.IsRejoining, $"a restart readmits node {host.Id}");
        }
    }
}
