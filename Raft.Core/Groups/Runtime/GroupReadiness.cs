using Raft.Core.Groups.Catalog;
using Raft.Core.Node;

namespace Raft.Core.Groups.Runtime;

/// <summary>
/// Decides whether this node's replicas have caught up since its start. From then on only a replica that lost data or has diverged makes
/// the node unready: an election, a new group or one failed group must not take it out of service for all others. Thread-safe.
/// </summary>
internal sealed class GroupReadiness(GroupEnvironment shared, GroupSupervisor supervisor)
{
    private readonly Lock _gate = new();
    private readonly HashSet<GroupId> _caughtUp = [];
    private bool _wasReady;

    public RaftHealth Evaluate()
    {
        if (!shared.CaughtUp.Task.IsCompleted)
        {
            return GroupMonitor.CatalogNotRead;
        }

        GroupRecord[] groups = [.. shared.Catalog.Local.Groups.Values.Where(static group => group.Phase == GroupPhase.Active)];
        lock (_gate)
        {
            GroupRecord[] awaited = [.. groups.Where(IsAwaited)];
            if (awaited is [var first, ..])
            {
                string reason = $"{awaited.Length} of {groups.Length} groups are not ready. {first.Name}: {ReasonOf(first)}";
                return new RaftHealth(RaftHealthState.Unhealthy, reason);
            }

            _wasReady = true;
            _caughtUp.Clear();
            return new RaftHealth(RaftHealthState.Healthy, "");
        }
    }

    private bool IsAwaited(GroupRecord group)
    {
        RaftStatus? status = supervisor.Find(group.Id)?.Group?.Raft.Status;
        if (!_wasReady && status is { IsReady: true })
        {
            _caughtUp.Add(group.Id);
        }

        return status is { IsRejoining: true } or { IsStateDiverged: true } || !(_wasReady || _caughtUp.Contains(group.Id));
    }

    private string ReasonOf(GroupRecord group) =>
        supervisor.Find(group.Id) switch
        {
            { Failure: { } failure } => $"The replica has failed: {failure.Message}",
            { Group.Raft.Status: { } status } when RaftHealth.Evaluate(status).Reason is { Length: > 0 } problem => problem,
            _ => "The replica is catching up.",
        };
}
