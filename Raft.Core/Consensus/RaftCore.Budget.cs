using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Replication;

namespace Raft.Core.Consensus;

// Flow control among groups. The window of each follower still applies.
public sealed partial class RaftCore
{
    /// <summary><c>null</c> unless the node shares its transport with other groups.</summary>
    internal ISendBudget? Budget { get; init; }

    private bool MaySendEntries(NodeId peer, Progress progress) =>
        Budget?.MaySend(peer, progress.UnacknowledgedBytes, NextAppendBytes(progress)) ?? true;

    private bool MaySendChunk(NodeId peer, SnapshotTransfer transfer) =>
        Budget?.MaySend(peer, transfer.UnacknowledgedBytes, transfer.NextLength) ?? true;

    /// <summary>The size of the next append; an upper bound if its entries would have to be read from the storage.</summary>
    private long NextAppendBytes(Progress progress)
    {
        if (progress.Next < _log.CachedFrom)
        {
            return Math.Max(_options.MaxAppendBytes, (long)_options.MaxEntryBytes + Entry.Overhead);
        }

        _log.Slice(progress.Next, LastFor(progress), _options.MaxAppendBytes, out long bytes);
        return bytes;
    }

    private int TransferPatience(NodeId peer) => Budget?.IsQueued(peer) == true ? int.MaxValue : _options.ElectionTicks;

    private void ReportToBudget()
    {
        if (Budget is null)
        {
            return;
        }

        for (int i = 0; i < _progress.Count; i++)
        {
            Budget.Report(_progress.GetKeyAtIndex(i), _progress.GetValueAtIndex(i).UnacknowledgedBytes);
        }

        Budget.EndTurn();
    }
}
