using Raft.Core.Membership;
using Raft.Core.Node;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>A voter fails, and the leader is asked for a change whose new voters need it. The leader refuses, and leads on.</summary>
internal sealed class MembershipDrill(NodeWorld world, NodeCluster cluster, NodeFaults faults, NodeOperator @operator)
    : Drill(world, cluster, "N19 safe changes")
{
    /// <summary>The leader waits five election timeouts for the new voters.</summary>
    private long Limit => (5 * Leader.ElectionTimeout) + (3 * Tick);

    public void Run()
    {
        NodeHost failed = World.Pick(Cluster.Hosts);
        NodeId[] intact = [.. Members.Voters.Where(voter => voter != failed.Id && Members.IsFullVoter(voter))];
        if (!Members.IsVoter(failed.Id) || !IsSpare(failed) || intact.Length == 0)
        {
            return;
        }

        NodeId kept = World.Pick(intact);
        ConfigurationChange change = Members.Voters.Except([failed.Id, kept]).Aggregate(ConfigurationChange.Empty, Drop);
        if (ConfigurationChanger.Apply(Members, change, out _) is not null)
        {
            return;
        }

        World.Log($"drill: node {failed.Id} fails, and node {Leader.Id} is asked to {change}");
        World.Count(NodeOccurrence.UnsafeChangeRequested);
        if (failed == Leader)
        {
            RequestOnHungDisk(change);
        }
        else if (kept != Leader.Id && World.OneIn(2))
        {
            RequestWithoutLink(failed, kept, change);
        }
        else
        {
            RequestWithoutFollower(failed, change);
        }

        World.Run(NodeWorld.Second);
    }

    private Task Request(ConfigurationChange change)
    {
        Task call = Leader.Process!.Node.ChangeMembershipAsync(change).AsTask();
        World.Run(Limit, () => call.IsCompleted);
        return call;
    }

    /// <summary>The leader may step down before it refuses.</summary>
    private void RequestOnHungDisk(ConfigurationChange change)
    {
        Leader.Disk.HungUntil = World.Now + Limit;
        bool hasFailed = Request(change).IsFaulted;
        Require(hasFailed && Leader.Process!.Node.Status.Configuration.Equals(Members), "a change relies on a leader whose disk hangs");
        World.Run(Leader.Disk.HungUntil - World.Now);
    }

    /// <summary>The leader reaches both new voters, but they could not elect its successor.</summary>
    private void RequestWithoutLink(NodeHost failed, NodeId kept, ConfigurationChange change)
    {
        Cluster.Network.Cut(failed.Id, kept, Limit);
        RequireRefusal(failed, change);
    }

    private void RequestWithoutFollower(NodeHost failed, ConfigurationChange change)
    {
        long wait = World.Pick([0, World.Random.Between(0, 2 * NodeWorld.Second)]);
        World.Pick<Action<NodeHost, long>>([faults.Crash, faults.Partition, KeepBehind, Wipe, Wipe])(failed, wait + Limit);
        World.Run(wait);
        RequireRefusal(failed, change);
    }

    private void RequireRefusal(NodeHost failed, ConfigurationChange change)
    {
        Require(
            Request(change).Exception?.InnerException is MembershipChangeException && Leads(Leader, Term),
            $"a change that needs node {failed.Id} is not refused"
        );
        RequireWrite("after it refused a change");
    }

    private ConfigurationChange Drop(ConfigurationChange change, NodeId voter) =>
        Members.IsWitness(voter) || World.OneIn(2) ? change.Remove(voter) : change.AddLearner(voter);

    private void KeepBehind(NodeHost host, long duration) => Cluster.Network.DropLargeMessages(host.Id, duration);

    private void Wipe(NodeHost host, long duration)
    {
        KeepBehind(host, duration);
        @operator.TryWipe(host);
    }
}
