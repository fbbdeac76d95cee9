namespace Raft.Storage.Faster.Disk;

/// <summary>
/// Fills the first file of a new log with zeros between its commits, so that startup does not wait for that. The file is allocated and
/// already reads as zeros, but the first write to each of its blocks makes a sync write file metadata too. Used by the commit thread.
/// </summary>
internal sealed class FirstFileFiller(SegmentFiles files)
{
    private long _filledUntil;

    /// <summary>Fills the next part after the end of the log, if one is left.</summary>
    public void FillAfter(long logEnd)
    {
        int part = ZeroedFile.Zeros.Length;
        long from = Math.Max(_filledUntil, (logEnd + part - 1) / part * part);
        if (from + part <= files.Geometry.SegmentBytes)
        {
            files.Overwrite(from, ZeroedFile.Zeros);
            _filledUntil = from + part;
        }
    }
}
