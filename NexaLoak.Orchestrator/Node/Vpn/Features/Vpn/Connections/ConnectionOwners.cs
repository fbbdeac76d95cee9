using System.Net;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Server;

namespace NexaLoak.Orchestrator.Features.Vpn.Connections;

/// <summary>Matches the access log with the engine's sockets. It does no I/O, and is not thread-safe.</summary>
/// <remarks>
/// Usually the logged source is a socket's peer. With <c>X-Forwarded-For</c> or the PROXY protocol it is not, and the request is
/// attributed to every socket that may have carried it: those that are new or have no owner, unless the log has named their peer.
/// </remarks>
internal sealed class ConnectionOwners(ListenerPorts ports)
{
    private readonly Dictionary<ulong, Tracked> _sockets = [];

    /// <summary>Whether no socket is tracked.</summary>
    public bool IsEmpty => _sockets.Count == 0;

    /// <summary>The connections of the fleet's users, as of the last update. Some may have ended since, or appear twice.</summary>
    public IEnumerable<UserConnection> Known => UsersOf(_sockets.Values);

    /// <summary>Those that were open at the last update. The inbound is unknown for a source that is open on several.</summary>
    public IEnumerable<UserConnection> Open =>
        UsersOf(_sockets.Values.Where(socket => socket.IsListed))
            .AggregateBy(one => one, one => one, (first, next) => first.Inbound == next.Inbound ? first : first with { Inbound = "" })
            .Select(merged => merged.Value);

    /// <summary>The same with each client's silence, once for each socket. A client behind a proxy counts as active.</summary>
    public IEnumerable<(UserConnection Connection, long SilentMs)> Silences()
    {
        foreach (Tracked socket in _sockets.Values)
        {
            foreach (UserConnection owner in socket.Owners)
            {
                if (socket.IsListed && owner.Label.Length > 0)
                {
                    yield return (owner, socket.IsNamed ? socket.SilentMs : 0);
                }
            }
        }
    }

    /// <summary>Attributes requests to sockets, and forgets the sockets that have closed.</summary>
    /// <param name="entries">The requests since the last update.</param>
    /// <param name="table">The machine's sockets, read after those requests were logged.</param>
    /// <param name="now">The time, on the clock of the entries.</param>
    public void Update(IEnumerable<AccessEntry> entries, IEnumerable<EngineSocket> table, TimeSpan now)
    {
        Tracked[] open = Track(table, now);
        AccessEntry[] requests = [.. entries];
        HashSet<IPEndPoint> clients = [.. requests.Select(entry => entry.Connection.Client)];
        ILookup<IPEndPoint, Tracked> byPeer = open.Where(socket => clients.Contains(socket.Socket.Peer))
            .ToLookup(socket => socket.Socket.Peer);
        List<AccessEntry> hidden = [];
        foreach (AccessEntry entry in requests)
        {
            // A client can use one source port for two inbounds.
            Tracked[] named = [.. byPeer[entry.Connection.Client]];
            if (
                (
                    Array.Find(named, one => one.Owners.Count == 0)
                    ?? Array.Find(named, one => one.Owners.Contains(entry.Connection))
                    ?? named.FirstOrDefault()
                ) is
                { } socket
            )
            {
                socket.Name(entry.Connection);
            }
            else
            {
                hidden.Add(entry);
            }
        }

        if (hidden.Count > 0)
        {
            Guess(hidden, open);
        }
    }

    /// <summary>The sockets that carry some connections, and how many of them may also carry others.</summary>
    public (IReadOnlySet<ulong> Inodes, int Shared) SocketsOf(Func<UserConnection, bool> isMeant)
    {
        Tracked[] meant = [.. _sockets.Values.Where(socket => socket.Owners.Any(isMeant))];
        return (meant.Select(socket => socket.Socket.Inode).ToHashSet(), meant.Count(socket => !socket.Owners.All(isMeant)));
    }

    private static IEnumerable<UserConnection> UsersOf(IEnumerable<Tracked> sockets) =>
        sockets.SelectMany(socket => socket.Owners).Where(owner => owner.Label.Length > 0);

    private void Guess(List<AccessEntry> hidden, Tracked[] open)
    {
        TimeSpan handshake = TimeSpan.FromSeconds(InboundLimits.HandshakeSeconds);
        TimeSpan earliest = hidden.Min(entry => entry.Time) - handshake;
        foreach (Tracked socket in open.Where(socket => !socket.IsNamed))
        {
            bool hadNoOwner = socket.Owners.Count == 0;
            if (hadNoOwner || socket.FirstSeen >= earliest)
            {
                socket.Owners.UnionWith(
                    from entry in hidden
                    where hadNoOwner || socket.FirstSeen >= entry.Time - handshake
                    where ports.Hiding(entry).Any(hasPort => hasPort(socket.Socket.Port))
                    select entry.Connection
                );
            }
        }
    }

    // The kernel's table is no atomic snapshot, so a socket is forgotten only when it is missing twice.
    private Tracked[] Track(IEnumerable<EngineSocket> table, TimeSpan now)
    {
        foreach (Tracked socket in _sockets.Values)
        {
            socket.Missed++;
        }

        foreach (EngineSocket socket in table.Where(socket => ports.Contains(socket.Port)))
        {
            Tracked tracked = _sockets.GetValueOrDefault(socket.Inode) ?? (_sockets[socket.Inode] = new Tracked(socket, now));
            (tracked.Missed, tracked.SilentMs) = (0, socket.SilentMs);
        }

        foreach ((ulong inode, _) in _sockets.Where(socket => socket.Value.Missed > 1))
        {
            _sockets.Remove(inode);
        }

        return [.. _sockets.Values.Where(socket => socket.IsListed)];
    }

    private sealed class Tracked(EngineSocket socket, TimeSpan firstSeen)
    {
        public EngineSocket Socket { get; } = socket;

        public TimeSpan FirstSeen { get; } = firstSeen;

        public HashSet<UserConnection> Owners { get; } = [];

        /// <summary>How many tables in a row have lacked it.</summary>
        public int Missed { get; set; }

        public bool IsListed => Missed == 0;

        public uint SilentMs { get; set; }

        /// <summary>Whether the log has named its peer. Its owners are then certain.</summary>
        public bool IsNamed { get; private set; }

        public void Name(UserConnection owner)
        {
            if (!IsNamed)
            {
                Owners.Clear();
                IsNamed = true;
            }

            Owners.Add(owner);
        }
    }
}
