using Raft.Core.Groups.Catalog;
using Raft.Core.Membership;

namespace Raft.Core.Groups.Runtime;

/// <summary>
/// Keeps the cluster's members from getting two changes ahead of a group. Removed nodes learn of no later change, so a group in which no
/// present member votes could never follow. Thread-safe.
/// </summary>
internal sealed class MembershipGuard(GroupEnvironment shared, GroupSupervisor supervisor)
{
    public string? FindObjection(ClusterConfiguration now, ClusterConfiguration next)
    {
        int dropped = now.Voters.Except(next.Voters).Count();
        return dropped > 0 && shared.Catalog.Local.Groups.Values.FirstOrDefault(IsAtRisk) is { } behind
            ? $"Group {behind.Name} has not adopted the last change on this node, and might keep no voter in the cluster. "
                + "Keep the removed nodes running, and try again when the groups are healthy."
            : null;

        // A replica without a log does not know the group's voters. It must not prevent the removal of one failed node of several.
        bool IsAtRisk(GroupRecord group) =>
            group.Phase == GroupPhase.Active
            && (
                supervisor.Find(group.Id)?.Group?.Raft.Status.Configuration is { IsEmpty: false, Voters: var voters }
                    ? !voters.All(now.Contains) && !voters.Any(next.Voters.Contains)
                    : 2 * dropped >= now.Voters.Count
            );
    }
}
