using System.Collections.Concurrent;
using Raft.Core.Node;
using Raft.Core.Replication;

namespace NexaLoak.Orchestrator.Features;

/// <summary>When this node last had contact with other servers, by Raft ID. Thread-safe.</summary>
internal sealed class Contacts(TimeProvider time)
{
    private readonly ConcurrentDictionary<ulong, long> _heard = new();
    private readonly ConcurrentDictionary<ulong, (ulong Term, ulong Match, long Since)> _behind = new();

    /// <summary>A server without a vote has said something.</summary>
    public void Hear(ulong raftId) => _heard[raftId] = time.GetTimestamp();

    /// <summary>How long ago; <c>null</c> when it never did since this node's start.</summary>
    public TimeSpan? Since(ulong raftId) => _heard.TryGetValue(raftId, out long heard) ? time.GetElapsedTime(heard) : null;

    /// <summary>The time since the leader last had contact with a server in both directions; <c>null</c> if it never had.</summary>
    /// <param name="raftId">The server, which may be a Raft member.</param>
    /// <param name="leader">This node's status as the leader.</param>
    public TimeSpan? Since(ulong raftId, RaftStatus leader) =>
        (leader.Peers.FirstOrDefault(peer => peer.Id.Value == raftId) is { } member ? Since(member, leader) : null) ?? Since(raftId);

    // Raft also hears a member that receives nothing, because it keeps asking for votes. Such a member can neither vote nor report, so
    // its contact ends when it stops acknowledging entries.
    private TimeSpan? Since(PeerStatus peer, RaftStatus leader)
    {
        if (peer.Match >= leader.LastIndex || peer.State == ProgressState.Snapshot)
        {
            _behind.TryRemove(peer.Id.Value, out _);
            return peer.SinceContact;
        }

        if (peer.Match == 0 || peer.SinceContact is not { } silence)
        {
            return null;
        }

        (ulong Term, ulong Match, long Since) now = (leader.Term, peer.Match, time.GetTimestamp());
        var first = _behind.AddOrUpdate(peer.Id.Value, now, (_, last) => last.Term == now.Term && last.Match == now.Match ? last : now);
        TimeSpan stalled = time.GetElapsedTime(first.Since);
        return stalled > silence ? stalled : silence;
    }
}
