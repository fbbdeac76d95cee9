using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Api;

/// <summary>Room on the disk of the node's data folder. A write that fails stops the node for good, so it complains before.</summary>
/// <param name="folder">The folder.</param>
/// <param name="readFreeBytes">Tells how much room is left.</param>
internal sealed class DataDisk(string folder, Func<long> readFreeBytes)
{
    // The log grows by files of 16 MiB, and by default a snapshot is due after as much. So the first is room for days of a fleet's life, the second for little
    // more than the next snapshot and the file behind it.
    private const long LowBytes = (long)DiskFindings.LowMib << 20;
    private const long FullBytes = 64L << 20;

    /// <summary>What to tell the operator; <c>null</c> while there is room.</summary>
    public string? Trouble => Judge(LowBytes);

    /// <summary>The same once the node may stop at any moment; <c>null</c> before.</summary>
    public string? Danger => Judge(FullBytes);

    /// <summary>The free space, at least 1; 0 if the directory cannot be accessed, which <see cref="Trouble"/> then says.</summary>
    public uint FreeMib => Judge(limit: 0) is null ? (uint)Math.Clamp(readFreeBytes() >> 20, 1, uint.MaxValue) : 0;

    /// <summary>How much room is left.</summary>
    public long ReadFreeBytes() => readFreeBytes();

    /// <summary>The real disk below a folder.</summary>
    public static DataDisk Of(string folder) => new(folder, () => new DriveInfo(folder).AvailableFreeSpace);

    private string? Judge(long limit)
    {
        try
        {
            long free = readFreeBytes();
            return free >= limit
                ? null
                : $"The disk of {folder} is nearly full: {free >> 20} MiB are free. Free some space: the node stops when it cannot write.";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return $"The data directory {folder} cannot be accessed: {error.Message}";
        }
    }
}
