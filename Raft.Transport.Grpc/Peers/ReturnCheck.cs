using Raft.Core.Membership;

namespace Raft.Transport.Grpc.Peers;

/// <summary>
/// Finds out whether a removed node that sends heartbeats has been added again and leads. A node that missed the addition could otherwise
/// never learn of it, because it refuses that leader. The word of a member counts, and that of the removed node does not. Thread-safe.
/// </summary>
/// <remarks>If no member is reachable, this node refuses the returned leader until it restarts.</remarks>
/// <param name="removed">The removed members.</param>
/// <param name="askForLeaderAsync">Returns the leader that a member follows; none if it does not answer.</param>
/// <param name="time">The clock of <paramref name="removed"/>.</param>
internal sealed class ReturnCheck(RemovedMembers removed, Func<NodeId, Task<NodeId>> askForLeaderAsync, TimeProvider time)
{
    private readonly Lock _gate = new();
    private (NodeId Leader, long At) _heartbeat;
    private int _isAsking;

    /// <summary>
    /// The sender of a recent heartbeat. A removed leader's last heartbeat expires before its grace period ends, so it is never named.
    /// </summary>
    public NodeId Leader
    {
        get
        {
            lock (_gate)
            {
                return time.GetElapsedTime(_heartbeat.At) < RemovedMembers.Grace / 2 ? _heartbeat.Leader : NodeId.None;
            }
        }
    }

    /// <summary>Records an accepted heartbeat.</summary>
    public void OnHeartbeat(NodeId leader)
    {
        // Heartbeats that a removed node sends during its grace period must not get it readmitted.
        if (!removed.HasLeft(leader))
        {
            lock (_gate)
            {
                _heartbeat = (leader, time.GetTimestamp());
            }
        }
    }

    /// <summary>Asks the members, unless that is under way, and accepts the node again if one of them follows it.</summary>
    public async Task VerifyAsync(NodeId claimant)
    {
        if (Interlocked.Exchange(ref _isAsking, 1) == 1)
        {
            return;
        }

        try
        {
            NodeId[] leaders = await Task.WhenAll(removed.Members.Select(askForLeaderAsync)).ConfigureAwait(false);
            if (leaders.Contains(claimant))
            {
                removed.Readmit(claimant);
            }
        }
        finally
        {
            Volatile.Write(ref _isAsking, 0);
        }
    }
}
