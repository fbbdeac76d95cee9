using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Storage;

namespace Raft.Core.Node.Snapshots;

/// <summary>
/// Decides from the sizes of the applied entries when a snapshot is due, and how much log may remain after it. The apply loop calls it,
/// except where a member says otherwise.
/// </summary>
/// <param name="options">The node's options.</param>
/// <param name="isDurable">The state machine makes checkpoints, whose cost does not depend on the state's size.</param>
internal sealed class CompactionPlanner(RaftNodeOptions options, bool isDurable)
{
    /// <summary>
    /// Log bytes per snapshot byte. With this ratio, all snapshots of a growing state add up to at most 5/3 of its final size.
    /// </summary>
    private const double LogPerSnapshot = 1.5;

    private const int MaxTrailingPerSnapshot = 4;

    /// <summary>The running total of bytes at some indexes of the retained log, oldest first.</summary>
    private readonly List<(ulong Index, long Total)> _marks = [];
    private readonly long _markInterval = options.Raft.TrailingBytes / 16 ?? long.MaxValue;
    private long _total;
    private long _totalAtMark;
    private long _totalAtSnapshot;
    private long _snapshotSize;

    public void OnApplied(in Entry entry)
    {
        _total += entry.Size;
        if (_total - _totalAtMark >= _markInterval)
        {
            Mark(entry.Index);
        }
    }

    /// <summary>A snapshot at this index is being taken, or was restored.</summary>
    public void CountFrom(ulong index)
    {
        _totalAtSnapshot = _total;
        Mark(index);
    }

    /// <summary>Records the size of a saved or restored snapshot. Thread-safe.</summary>
    public void NoteSize(SnapshotMetadata snapshot) => Volatile.Write(ref _snapshotSize, isDurable ? 0 : snapshot.Size);

    /// <param name="entries">Applied since the last snapshot.</param>
    /// <param name="members">The applied configuration.</param>
    public bool IsDue(ulong entries, ClusterConfiguration members)
    {
        (SnapshotPolicy policy, long bytes) = (options.Snapshots, _total - _totalAtSnapshot);
        bool isReached = entries >= policy.Entries || bytes >= policy.Bytes;
        if (!isReached || policy.IsFixed)
        {
            return isReached;
        }

        int rank = members.MemberSpan.IndexOf(options.Id);
        double stagger = rank <= 0 ? 1 : 1 + (rank / (2.0 * members.Members.Count));
        return (entries >= stagger * policy.Entries || bytes >= stagger * policy.Bytes)
            && bytes >= stagger * LogPerSnapshot * Volatile.Read(ref _snapshotSize);
    }

    /// <summary>The indexes up to which the byte limits compact the log: normally, and despite a lagging follower. Thread-safe.</summary>
    public (ulong Usual, ulong Forced) LimitsFor(SnapshotMetadata snapshot, ulong logBase)
    {
        lock (_marks)
        {
            _marks.RemoveAll(mark => mark.Index < logBase);
            if (options.Raft.TrailingBytes is not { } usual)
            {
                return default;
            }

            // A durable state's size is unknown, and its follower needs all entries that arrive during the transfer.
            ulong forced =
                options.Raft.MaxTrailingBytes is { } max && !isDurable
                    ? Retaining(Math.Max(max, MaxTrailingPerSnapshot * snapshot.Size), snapshot.Id.Index)
                    : 0;
            return (Retaining(Math.Max(usual, snapshot.Size), snapshot.Id.Index), forced);
        }
    }

    private ulong Retaining(long bytes, ulong upTo)
    {
        long total = _marks.FindLast(mark => mark.Index <= upTo).Total;
        return _marks.FindLast(mark => total - mark.Total >= bytes).Index;
    }

    private void Mark(ulong index)
    {
        _totalAtMark = _total;
        lock (_marks)
        {
            _marks.Add((index, _total));
        }
    }
}
