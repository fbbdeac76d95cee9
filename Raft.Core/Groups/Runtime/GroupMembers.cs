using Raft.Core.Membership;

namespace Raft.Core.Groups.Runtime;

/// <summary>
/// The members that a group should have: those of the cluster, except witnesses, which do not store the catalog. Groups carry no
/// addresses, so the old log of a group can never redirect the shared transport.
/// </summary>
internal static class GroupMembers
{
    public static NodeId[] VotersOf(ClusterConfiguration cluster) => [.. cluster.Voters.Where(cluster.IsFullVoter)];

    public static ClusterConfiguration Of(ClusterConfiguration cluster) => new(VotersOf(cluster), learners: cluster.Learners);

    public static bool Match(ClusterConfiguration group, ClusterConfiguration cluster) =>
        !group.IsJoint && group.Voters.SequenceEqual(VotersOf(cluster)) && group.Learners.SequenceEqual(cluster.Learners);

    public static ConfigurationChange Difference(ClusterConfiguration group, ClusterConfiguration cluster)
    {
        NodeId[] voters = VotersOf(cluster);
        ConfigurationChange change = voters.Except(group.Voters).Aggregate(ConfigurationChange.Empty, static (all, id) => all.AddVoter(id));
        change = cluster.Learners.Except(group.Learners).Aggregate(change, static (all, id) => all.AddLearner(id));
        return group.Members.Except(voters).Except(cluster.Learners).Aggregate(change, static (all, id) => all.Remove(id));
    }
}
