using Raft.Core.Groups.Catalog;
using Raft.Core.Node;

namespace Raft.Core.Groups.Runtime;

/// <summary>
/// A node is ready once its replicas of the groups that existed at its start have caught up. From then on only a replica that lost data or
/// has diverged makes it unready: an election, a new group or one failed group must not take it out of service for all others. Thread-safe.
/// </summary>
internal sealed class GroupReadiness(GroupEnvironment shared, GroupSupervisor supervisor)
{
    public RaftHealth Evaluate()
    {
        if (shared.CaughtUp.Task is not { IsCompleted: true, Result: var atStart })
        {
            return GroupMonitor.CatalogNotRead;
        }

        GroupRecord[] groups = [.. shared.Catalog.Local.Groups.Values.Where(static group => group.Phase == GroupPhase.Active)];
        GroupRecord[] awaited = [.. groups.Where(group => IsAwaited(group, atStart))];
        if (awaited is not [var first, ..])
        {
            return new RaftHealth(RaftHealthState.Healthy, "");
        }

        string reason = $"{awaited.Length} of {groups.Length} groups are not ready. {first.Name}: {ReasonOf(first)}";
        return new RaftHealth(RaftHealthState.Unhealthy, reason);
    }

    private bool IsAwaited(GroupRecord group, CatalogState atStart)
    {
        RaftNode? node = supervisor.Find(group.Id)?.Group?.Node;
        return node?.Status is { IsRejoining: true } or { IsStateDiverged: true }
            || (atStart.Find(group.Name, group.Id) is { Phase: GroupPhase.Active } && node?.HasBeenReady != true);
    }

    private string ReasonOf(GroupRecord group) =>
        supervisor.Find(group.Id) switch
        {
            { Failure: { } failure } => $"The replica has failed: {failure.Message}",
            { Group.Raft.Status: { } status } when RaftHealth.Evaluate(status).Reason is { Length: > 0 } problem => problem,
            _ => "The replica is catching up.",
        };
}
