using Raft.Core.Replication;

namespace Raft.Core.Consensus;

// Messages that a busy leader postpones, because a later one may make them unnecessary: commit notices, and read rounds to members outside
// the quorum that confirmed the previous round. To the protocol this is a network delay, so safety does not depend on it.
public sealed partial class RaftCore
{
    /// <summary>The driver sets it for a short time. When it is cleared, the postponed messages go out.</summary>
    internal bool IsDeferring { get; set; }

    /// <summary>A caller on a follower waits for the commits up to this index, so they are not postponed.</summary>
    internal ulong AwaitedIndex { get; set; }

    internal ulong NewestRead => _newestRead;

    /// <summary>The commit of a configuration cannot wait either, because a removed leader steps down.</summary>
    private ulong CommitToAnnounce =>
        IsDeferring ? Math.Min(_log.CommitIndex, Math.Max(AwaitedIndex, ConfigurationIndex)) : _log.CommitIndex;

    /// <summary>Whether a member gets a heartbeat for the read rounds now.</summary>
    private bool TakeReadHeartbeat(Progress progress, bool hasNewRound)
    {
        bool isOwed = hasNewRound || (progress.IsReadDeferred && _reads.Count > 0);
        progress.IsReadDeferred = isOwed && IsDeferring && progress.MissedReadQuorum;
        return isOwed && !progress.IsReadDeferred;
    }

    private void NoteReadQuorum(ulong confirmed)
    {
        for (int i = 0; i < _progress.Count; i++)
        {
            Progress progress = _progress.GetValueAtIndex(i);
            progress.MissedReadQuorum = progress.ReadContext < confirmed;
        }
    }
}
