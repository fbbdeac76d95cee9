using Raft.Core.Groups.Catalog;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace Raft.Core.Groups.Runtime;

/// <summary>
/// Refuses a change of the cluster that a group might never follow. A removed node learns of no later change, and opens no replica that it
/// does not have yet. Thread-safe.
/// </summary>
internal sealed class MembershipGuard(GroupEnvironment shared, GroupSupervisor supervisor)
{
    public string? FindObjection(ClusterConfiguration now, ClusterConfiguration next)
    {
        int dropped = now.Voters.Except(next.Voters).Count();
        return dropped > 0 && shared.Catalog.Local.Groups.Values.FirstOrDefault(IsAtRisk) is { } group
            ? $"Group {group.Name} has no leader or has not adopted the last change, and needs nodes that would be removed. "
                + "Keep all nodes running, and try again when the groups are healthy. If its voters are lost, run GroupRecovery."
            : null;

        // A replica without a log does not know the group's voters. It must not prevent the removal of one failed node of several.
        bool IsAtRisk(GroupRecord record) =>
            record.Phase == GroupPhase.Active
            && (
                supervisor.Find(record.Id)?.Group?.Raft.Status is { Configuration.IsEmpty: false } status
                    ? NeedsRemovedNodes(status, now, next)
                    : 2 * dropped >= now.Voters.Count
            );
    }

    private static bool NeedsRemovedNodes(RaftStatus group, ClusterConfiguration now, ClusterConfiguration next)
    {
        IReadOnlyList<NodeId> voters = group.Configuration.Voters;
        int staying = voters.Count(voter =>
            next.Voters.Contains(voter) || next.Learners.Contains(voter) || next.LearnersNext.Contains(voter)
        );
        return group.Leader.IsNone ? 2 * staying <= voters.Count : staying == 0 && !voters.All(now.Contains);
    }
}
