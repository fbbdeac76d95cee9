using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Traffic;

/// <summary>
/// Recognizes the sockets to which Xray splices, so that its counts of other connections are not mistaken for theirs. Xray splices until
/// the download ends, and then counts all of it at once. Not thread-safe.
/// </summary>
/// <param name="bufferBytes">How much the engine may count for a connection before it writes that to the socket.</param>
internal sealed class OpenDownloads(long bufferBytes)
{
    // No framing, even of tiny UDP packets, makes a counted byte this many on the socket.
    private const int MaxBytesPerCountedByte = 4;

    /// <summary>By inode.</summary>
    public Dictionary<ulong, OpenDownload> Sockets { get; } = [];

    /// <summary>Adds a reading, and returns a lower bound of what the engine has yet to count, by user.</summary>
    /// <param name="counted">What the engine has counted since the last reading.</param>
    /// <param name="writes">What it has written to sockets within that time.</param>
    public Dictionary<ulong, long> Update(IEnumerable<(ulong User, ulong Up, ulong Down)> counted, IEnumerable<SocketWrite> writes)
    {
        Dictionary<ulong, long> written = [];
        foreach (SocketWrite write in writes)
        {
            written[write.Inode] = write.Bytes;
            Sockets.TryAdd(write.Inode, new OpenDownload { User = write.User });
        }

        Dictionary<ulong, long> uncounted = [];
        ILookup<ulong, long> counts = counted.ToLookup(count => count.User, count => (long)count.Down);
        foreach ((ulong inode, OpenDownload download) in Sockets)
        {
            (long bytes, long count) = (written.GetValueOrDefault(inode), counts[download.User].Sum());
            bool isSpliced = download.Bytes > bufferBytes;
            download.Bytes = Math.Max(download.Bytes + bytes - (isSpliced ? 0 : count * MaxBytesPerCountedByte), 0);

            // A count this large may be the download's own, even if the socket is still open. Another write shows that it was not.
            long spliced = download.Bytes - bufferBytes;
            download.MayHaveEnded = count >= spliced || (download.MayHaveEnded && bytes == 0);
            if (!download.MayHaveEnded)
            {
                uncounted[download.User] = uncounted.GetValueOrDefault(download.User) + spliced;
            }
        }

        return uncounted;
    }
}
