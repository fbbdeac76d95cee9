using Raft.Core.Groups;
using Raft.Core.Membership;
using Raft.Core.Node.Identity;
using Raft.Core.Node.Recovery;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>
/// Decides from the disks whether the cluster must survive the loss of one more: the others have stored its storage ID, and every
/// configuration that is in force or requested keeps a majority of intact voters that store commands.
/// </summary>
internal sealed class TolerableLoss(NodeCluster cluster, NodeMembership membership)
{
    public bool Allows(NodeHost host) => host.GroupDisks.Keys.Prepend(GroupId.Default).All(group => Allows(host, group));

    private static StorageRoster? RosterOf(NodeDisk? disk) =>
        disk?.Recovered.Identity is { IsEmpty: false } stored ? IdentityRecord.Decode(stored.Span)?.Roster : null;

    /// <summary>How many restores and recoveries a log has seen.</summary>
    private static ulong RecoveriesOf(NodeDisk? disk) =>
        disk?.Recovered is { } stored ? (stored.TermRuns is [.., var run] ? run.Term : stored.Base.Term) / QuorumRecovery.TermGap : 0;

    private bool Allows(NodeHost lost, GroupId group)
    {
        StorageRoster[] rosters = [.. cluster.Hosts.Select(host => RosterOf(host.DiskOf(group))).OfType<StorageRoster>()];

        // After a recovery, a member is of use only once it has the survivor's log.
        ulong recoveries = RecoveriesOf(lost.DiskOf(group));
        NodeId[] intact = [.. cluster.Hosts.Where(host => host != lost && IsAdmitted(host)).Select(static host => host.Id)];

        // Empty founders that are a majority bootstrap again, unless they poll the others and one of those has data.
        int mayBeEmpty = cluster.Plan.Founding == Founding.Bootstrap ? 1 : 2;
        return rosters.All(roster => roster.Find(lost.Id) is not null)
            && (!group.IsDefault || cluster.Hosts.Count - intact.Length <= mayBeEmpty)
            && membership.Possible.All(HasMajority);

        bool IsAdmitted(NodeHost host) =>
            host.DiskOf(group) is { } disk
            && RecoveriesOf(disk) >= recoveries
            && rosters.Length > 0
            && rosters.All(roster => roster.Find(host.Id)?.Storage == disk.StorageId);

        bool HasMajority(ClusterConfiguration members) =>
            2 * intact.Count(members.IsFullVoter) > members.Voters.Count - (group.IsDefault ? 0 : members.Witnesses.Count);
    }
}
