using Raft.Core.Consensus;
using Raft.Core.Node;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>Version 2 is activated in each group if, and only if, all of its members support it.</summary>
internal sealed class ActivationDrill(NodeWorld world, NodeCluster cluster) : Drill(world, cluster, "N21 versions")
{
    public void Run()
    {
        foreach (
            IRaft node in Cluster.Hosts.SelectMany(static host => host.Process!.Replicas).Select(static replica => replica.Node).ToArray()
        )
        {
            if (node.Status.Role != Role.Leader)
            {
                continue;
            }

            bool isSupported = node.Status.Configuration.Members.All(member => Cluster.Find(member)!.Version == 2);
            Task call = node.ActivateVersionAsync(2);
            Require(World.Run(2 * NodePlan.MaxElectionTimeout, () => call.IsCompleted), "an activation does not end");
            if (call.IsCompletedSuccessfully)
            {
                Require(isSupported, "a version is activated that a member does not support");
                World.Count(NodeOccurrence.VersionActivated);
            }
            else
            {
                bool wasBalanced = Cluster.Plan is { HasGroups: true, BalancesLeaders: true } && node.Status.Role != Role.Leader;
                Require(!isSupported || wasBalanced, $"an activation fails: {call.Exception!.InnerException!.Message}");
            }
        }
    }
}
