using Raft.Core.Replication;

namespace Raft.Core.Consensus;

// Messages that a busy leader postpones, so that a later one replaces several: commit notices, and entries and read rounds to members
// outside the previous quorum. To the protocol this is a network delay, so safety does not depend on it.
public sealed partial class RaftCore
{
    /// <summary>With fewer uncommitted entries there is little to save, and a second follower hides the delays of the first.</summary>
    internal ulong MinEntriesToDefer { get; set; } = 16;

    /// <summary>Whether messages are being postponed. The driver sets it briefly, and clearing it releases them.</summary>
    internal bool IsDeferring { get; set; }

    /// <summary>A caller on a follower waits for the commits up to this index, so they are not postponed.</summary>
    internal ulong AwaitedIndex { get; set; }

    internal ulong NewestRead => _newestRead;

    /// <summary>The commit index to announce. A configuration's commit is never postponed, because a removed leader steps down.</summary>
    private ulong CommitToAnnounce =>
        IsDeferring ? Math.Min(_log.CommitIndex, Math.Max(AwaitedIndex, ConfigurationIndex)) : _log.CommitIndex;

    /// <summary>Whether a member gets a heartbeat for the read rounds now.</summary>
    private bool TakeReadHeartbeat(Progress progress, bool hasNewRound)
    {
        bool isOwed = hasNewRound || (progress.IsReadDeferred && _reads.Count > 0);
        progress.IsReadDeferred = isOwed && IsDeferring && progress.MissedReadQuorum;
        return isOwed && !progress.IsReadDeferred;
    }

    /// <summary>Whether a member's next entries wait, so that it receives and syncs several batches at once.</summary>
    private bool DefersEntries(Progress progress) =>
        IsDeferring
        && progress is { MissedCommitQuorum: true, IsInStep: true, IsThrottled: false }
        && progress.SentCommit >= Math.Max(AwaitedIndex, ConfigurationIndex)
        && TransferTarget.IsNone;

    private void NoteCommitQuorum(ulong held)
    {
        // Learners and the members of groups must not fall behind, because their lag decides promotions and who leads.
        bool mayDefer = Budget is null && _log.LastIndex - _log.CommitIndex >= MinEntriesToDefer;
        for (int i = 0; i < _progress.Count; i++)
        {
            Progress progress = _progress.GetValueAtIndex(i);
            progress.MissedCommitQuorum = mayDefer && progress.Match < held && Configuration.IsVoter(_progress.GetKeyAtIndex(i));
        }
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
