using System.Net;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Traffic;

/// <summary>Measures what an engine writes to its users' sockets, by the kernel's counters. Not thread-safe.</summary>
/// <param name="read">Lists the sockets.</param>
/// <param name="owners">Lists the connections of the fleet's users.</param>
/// <param name="bufferBytes">How much the engine may count for a connection before it writes that to the socket.</param>
internal sealed class DownloadSockets(
    Func<IEnumerable<TcpConnection>> read,
    Func<IEnumerable<(string Label, IPEndPoint Client)>> owners,
    long bufferBytes
)
{
    // Handshakes, padding and keep-alives are no user's traffic. This much is left out for each socket and reading.
    private const int OverheadBytes = 16 << 10;

    // The kernel's table is no atomic snapshot, and a socket that it has skipped must not pass for a new one.
    private const int ReadingsToForget = 3;

    private readonly Dictionary<ulong, (long Written, int Missed)> _marks = [];

    /// <summary>The downloads on these sockets.</summary>
    public OpenDownloads Downloads { get; } = new(bufferBytes);

    /// <summary>What another process needs to continue.</summary>
    public SavedDownloads Save() =>
        new() { Written = { _marks.ToDictionary(mark => mark.Key, mark => mark.Value.Written) }, Open = { Downloads.Sockets } };

    /// <summary>Continues from what another process has saved.</summary>
    public void Restore(SavedDownloads saved)
    {
        foreach ((ulong inode, long written) in saved.Written)
        {
            _marks[inode] = (written, 0);
        }

        foreach ((ulong inode, OpenDownload download) in saved.Open)
        {
            Downloads.Sockets[inode] = download;
        }
    }

    /// <summary>Starts the next measurement.</summary>
    public void Mark()
    {
        foreach ((ulong inode, (long written, int missed)) in _marks.ToArray())
        {
            _marks.Remove(inode);
            if (missed < ReadingsToForget)
            {
                _marks[inode] = (written, missed + 1);
            }
        }

        foreach (TcpConnection socket in Open())
        {
            _marks[socket.Inode] = (WrittenTo(socket), 0);
        }

        foreach (ulong inode in Downloads.Sockets.Keys.Where(inode => !_marks.ContainsKey(inode)).ToArray())
        {
            Downloads.Sockets.Remove(inode);
        }
    }

    /// <summary>The bytes written since the last mark. Sockets that several users share are left out.</summary>
    public List<SocketWrite> Measure()
    {
        List<SocketWrite> written = [];
        ILookup<IPEndPoint, string>? connections = null;
        foreach (TcpConnection socket in Open())
        {
            (long marked, int missed) = _marks.GetValueOrDefault(socket.Inode);
            if (missed == 0 && WrittenTo(socket) - marked - OverheadBytes is > 0 and var bytes)
            {
                connections ??= owners().ToLookup(connection => connection.Client, connection => connection.Label);
                if (connections[socket.Remote].ToArray() is [var label])
                {
                    written.Add(new(socket.Inode, FleetUsers.NumberIn(label), bytes));
                }
            }
        }

        return written;
    }

    private static long WrittenTo(TcpConnection socket) => (long)socket.Confirmed + socket.Queued;

    private IEnumerable<TcpConnection> Open() => read().Where(socket => socket.Inode != 0).DistinctBy(socket => socket.Inode);
}
