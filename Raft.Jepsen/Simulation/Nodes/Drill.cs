using Raft.Core.Membership;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>
/// One disturbance of a healthy cluster, after which the outcome and its time are known. With groups, it looks at the catalog's leader.
/// </summary>
internal abstract class Drill(NodeWorld world, NodeCluster cluster, string property)
{
    protected const long Tick = NodePlan.Tick;

    protected NodeWorld World => world;

    protected NodeCluster Cluster => cluster;

    /// <summary>The leader when the drill began.</summary>
    protected NodeHost Leader { get; } = cluster.Leader!;

    protected ulong Term { get; } = cluster.Leader!.Process!.Node.Status.Term;

    protected ClusterConfiguration Members { get; } = cluster.Leader!.Process!.Node.Status.Configuration;

    protected NodeHost[] Others => [.. cluster.Hosts.Where(host => host != Leader)];

    protected NodeHost[] Successors => [.. Others.Where(host => Members.IsFullVoter(host.Id))];

    /// <summary>The others are a majority without the host.</summary>
    protected bool IsSpare(NodeHost host) => 2 * Members.Voters.Count(voter => voter != host.Id) > Members.Voters.Count;

    protected bool Leads(NodeHost? host, ulong term) => cluster.Leader == host && host?.Process!.Node.Status.Term == term;

    protected void Isolate(NodeId id, long duration)
    {
        foreach (NodeHost other in cluster.Hosts)
        {
            cluster.Network.Cut(id, other.Id, duration);
            cluster.Network.Cut(other.Id, id, duration);
        }
    }

    /// <summary>Proposes a command that no state machine counts.</summary>
    protected Task Write() => cluster.Leader!.Process!.Node.ProposeAsync(default).AsTask();

    protected void RequireWrite(string when)
    {
        Task write = Write();
        world.Run(5 * Tick, () => write.IsCompleted);
        Require(write.IsCompletedSuccessfully, $"the leader accepts no write {when} {write.Exception?.InnerException?.Message}");
    }

    protected void RequireSuccessor(long within, string after) =>
        Require(
            world.Run(within, () => cluster.Leader is { } next && next != Leader && next.Process!.Node.Status.IsReady),
            $"no new leader is ready {NodeWorld.Seconds(within)} s after {after}"
        );

    protected void Require(bool holds, string failure)
    {
        if (!holds)
        {
            throw new PropertyViolationException(property, $"{failure}: {cluster}");
        }
    }
}
