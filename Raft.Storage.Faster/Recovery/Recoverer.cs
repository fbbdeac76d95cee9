using Microsoft.Extensions.Logging;
using Raft.Core.Storage;
using Raft.Storage.Faster.Disk;
using Raft.Storage.Faster.Format;
using Raft.Storage.Faster.Snapshots;

namespace Raft.Storage.Faster.Recovery;

/// <summary>Brings a directory, new or used, into the state in which the log can go on.</summary>
internal static class Recoverer
{
    /// <summary>
    /// Reads the log and its snapshot, cuts off a commit that a crash interrupted, marks the result as a new incarnation, and deletes what it does not need.
    /// </summary>
    /// <exception cref="StorageCorruptedException">The log or the snapshot is damaged. Nothing was changed.</exception>
    public static DirectoryReading Recover(IDisk disk, SegmentFiles files, MarkerFile marker, bool isUnwritten, ILogger logger)
    {
        Marker known = marker.Current;
        DirectoryReading read;
        do
        {
            read = DirectoryReading.Read(disk, files, known, isUnwritten);
            if (read.Damage.Count > 0)
            {
                throw read.Damage[0].ToException();
            }
        }
        while (!read.Log.Tail.TryRenew(read.Log.Last.Until));

        LogScanner scanned = read.Log;
        Checkpoint last = scanned.Last;
        if (read.InterruptedBytes > 0)
        {
            logger.InterruptedCommitCut(files.Describe(last.Until), read.InterruptedBytes, last.LastIndex);
        }

        // A file that the marker does not know, and that holds no record, may not have come to be for good.
        files.DeleteFrom(files.SegmentOf(Math.Max(known.Checkpoint.Until, last.Until - 1)) + 1);

        // What was read here counts as durable from now on, and much of it may have been in the memory of the operating system only.
        files.Sync();
        marker.Renew(disk);
        disk.SyncDirectory();
        files.Ensure(files.SegmentOf(last.Until));
        last = last with { Begin = scanned.Starts.MoveTo(scanned.Index.EndRecovery(last.Until)) };
        marker.Advance(Math.Max(known.Incarnation, scanned.Incarnation) + 1, last);
        if (!IsClearBehind(known, read))
        {
            ClearBehind(files, last.Until);
            files.Sync();
        }

        foreach (string name in files.ForgetBefore(files.SegmentOf(last.Begin.Address)).Concat(SnapshotFiles.FindLeftovers(disk.List(), last.Snapshot)))
        {
            disk.Delete(name);
        }

        return read;
    }

    /// <summary>
    /// Whether the disk is known to hold only zeros behind the log's end, as after an orderly stop. An opening clears the place after it has marked its
    /// incarnation and before its first record, so that a record of that incarnation proves that it had succeeded; and nothing has been written since the marker.
    /// A new log is such a case.
    /// </summary>
    private static bool IsClearBehind(Marker known, DirectoryReading read) =>
        read.InterruptedBytes == 0 && read.Log.Last == known.Checkpoint && read.Log.Incarnation == known.Incarnation;

    /// <summary>
    /// Overwrites what lies behind the recovered end, so that nothing of an interrupted commit can come back: later writes would otherwise end in front of its
    /// remains. That goes for what reads as zeros, too: an earlier opening may have failed to bring just these to the disk.
    /// </summary>
    private static void ClearBehind(SegmentFiles files, long until)
    {
        long end = (long)files.End << files.Geometry.SegmentBits;
        int pageBytes = files.Geometry.PageBytes;
        byte[] zeros = pageBytes <= ZeroedFile.Zeros.Length ? ZeroedFile.Zeros : new byte[pageBytes];
        for (long address = until; address < end; address += files.Geometry.LeftInPage(address))
        {
            files.Overwrite(address, zeros.AsSpan(0, files.Geometry.LeftInPage(address)));
        }
    }
}
