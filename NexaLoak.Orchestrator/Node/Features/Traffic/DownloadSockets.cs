using System.Net;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Features.Traffic;

/// <summary>Measures what an engine writes to its users' sockets, by the kernel's counters. Not thread-safe.</summary>
/// <param name="read">Lists the sockets.</param>
/// <param name="owners">Lists the connections of the fleet's users.</param>
internal sealed class DownloadSockets(Func<IEnumerable<TcpConnection>> read, Func<IEnumerable<(string Label, IPEndPoint Client)>> owners)
{
    // Handshakes, padding and keep-alives are no user's traffic. This much is left out for each socket and reading.
    private const int OverheadBytes = 16 << 10;

    // The kernel's table is no atomic snapshot, and a socket that it has skipped must not pass for a new one.
    private const int ReadingsToForget = 3;

    private readonly Dictionary<ulong, (long Written, int Missed)> _marks = [];

    /// <summary>The bytes written to each socket at the last mark, by inode.</summary>
    public IEnumerable<KeyValuePair<ulong, long>> Marks => _marks.Select(mark => KeyValuePair.Create(mark.Key, mark.Value.Written));

    /// <summary>Continues from the marks of another process.</summary>
    public void Restore(IEnumerable<KeyValuePair<ulong, long>> marks)
    {
        foreach ((ulong inode, long written) in marks)
        {
            _marks[inode] = (written, 0);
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

        Restore(Open().Select(socket => KeyValuePair.Create(socket.Inode, WrittenTo(socket))));
    }

    /// <summary>The bytes written since the last mark, by user. Sockets that several users share are left out.</summary>
    public Dictionary<ulong, long> Measure()
    {
        Dictionary<ulong, long> written = [];
        ILookup<IPEndPoint, string>? connections = null;
        foreach (TcpConnection socket in Open())
        {
            (long marked, int missed) = _marks.GetValueOrDefault(socket.Inode);
            if (missed == 0 && WrittenTo(socket) - marked - OverheadBytes is > 0 and var bytes)
            {
                connections ??= owners().ToLookup(connection => connection.Client, connection => connection.Label);
                if (connections[socket.Remote].ToArray() is [var label])
                {
                    ulong user = FleetUsers.NumberIn(label);
                    written[user] = written.GetValueOrDefault(user) + bytes;
                }
            }
        }

        return written;
    }

    private static long WrittenTo(TcpConnection socket) => (long)socket.Confirmed + socket.Queued;

    private IEnumerable<TcpConnection> Open() => read().Where(socket => socket.Inode != 0).DistinctBy(socket => socket.Inode);
}
