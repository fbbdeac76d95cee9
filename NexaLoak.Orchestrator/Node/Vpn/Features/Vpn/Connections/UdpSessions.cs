using System.Net;

namespace NexaLoak.Orchestrator.Features.Vpn.Connections;

/// <summary>The sessions of clients that share a UDP socket of the engine. It does no I/O, and is not thread-safe.</summary>
/// <remarks>
/// The log names only a session's start. The engine then opens a socket to the destination, so a session may be alive for as long as any
/// socket is open that appeared at about that time.
/// </remarks>
internal sealed class UdpSessions
{
    // The engine forgets an idle client, and with it the user, within three minutes.
    private static readonly TimeSpan Retention = TimeSpan.FromMinutes(4);

    // The node renews a block for as long as its reason lasts.
    private static readonly TimeSpan BlockLease = TimeSpan.FromSeconds(15);

    // Longer than the idle timeout of QUIC and mKCP. After a shorter block, the connection and its downloads would resume.
    private static readonly TimeSpan ConnectionBlock = TimeSpan.FromSeconds(45);

    private readonly Dictionary<UserConnection, Session> _sessions = [];
    private readonly Dictionary<IPAddress, TimeSpan> _addresses = [];
    private Dictionary<ulong, (long Update, bool IsUdp)> _sockets = [];
    private Dictionary<ulong, (long Update, bool IsUdp)> _previous = [];
    private long _update;

    /// <summary>The sessions that may be alive.</summary>
    public IReadOnlyCollection<UserConnection> Known => _sessions.Keys;

    /// <summary>Adds sessions, and forgets those that have ended. The sockets of the first call belong to no session.</summary>
    /// <param name="entries">The requests over UDP since the last update.</param>
    /// <param name="table">The machine's sockets, read after those requests were logged.</param>
    /// <param name="now">The time.</param>
    public void Update(IEnumerable<AccessEntry> entries, IEnumerable<(ulong Inode, bool IsUdp)> table, TimeSpan now)
    {
        long appeared = _update++ == 0 ? long.MinValue : _update;
        (_sockets, _previous) = (_previous, _sockets);
        _sockets.Clear();
        foreach ((ulong inode, bool isUdp) in table)
        {
            _sockets.TryAdd(inode, _previous.GetValueOrDefault(inode, (appeared, isUdp)));
        }

        foreach (AccessEntry entry in entries.Where(entry => entry.Connection.Label.Length > 0))
        {
            Session session = _sessions.GetValueOrDefault(entry.Connection)
                ?? (_sessions[entry.Connection] = new Session(entry.IsDatagram));
            session.Updates.UnionWith([_update - 1, _update, _update + 1]);
            session.AliveAt = now;
        }

        foreach ((IPAddress address, _) in _addresses.Where(block => block.Value <= now))
        {
            _addresses.Remove(address);
        }

        HashSet<(long, bool)> open = [.. _sockets.Values];
        foreach ((UserConnection connection, Session session) in _sessions)
        {
            session.Updates.RemoveWhere(one =>
                one <= _update && !open.Contains((one, true)) && (session.IsDatagram || !open.Contains((one, false)))
            );
            session.AliveAt = session.Updates.Any(one => one <= _update) ? now : session.AliveAt;
            if (now - session.AliveAt > Retention)
            {
                _sessions.Remove(connection);
            }
        }
    }

    /// <summary>Blocks those of the connections that are sessions, and returns how many were not blocked before.</summary>
    public int Block(IEnumerable<UserConnection> connections, TimeSpan now)
    {
        int count = 0;
        foreach (Session session in connections.Select(one => _sessions.GetValueOrDefault(one)).OfType<Session>())
        {
            count += session.BlockedUntil > now ? 0 : 1;
            session.BlockedUntil = now + (session.IsDatagram ? BlockLease : ConnectionBlock);
        }

        return count;
    }

    /// <summary>Blocks all ports of some addresses.</summary>
    public void Block(IEnumerable<IPAddress> addresses, TimeSpan now)
    {
        foreach (IPAddress address in addresses)
        {
            _addresses[address] = now + ConnectionBlock;
        }
    }

    /// <summary>The sources to drop, with port 0 for all ports. If there are too many sessions, those that were alive last.</summary>
    public HashSet<IPEndPoint> Blocked(TimeSpan now) =>
        [
            .. _addresses
                .Where(block => block.Value > now)
                .Select(block => new IPEndPoint(block.Key, 0))
                .Concat(
                    _sessions
                        .Where(session => session.Value.BlockedUntil > now && session.Key.Client.Port > 0)
                        .OrderByDescending(session => session.Value.AliveAt)
                        .Select(session => session.Key.Client)
                )
                .Take(UdpFilter.MaxSources),
        ];

    private sealed class Session(bool isDatagram)
    {
        /// <summary>Whether it carries only UDP, unlike a connection of mKCP or QUIC.</summary>
        public bool IsDatagram { get; } = isDatagram;

        /// <summary>The updates in which a socket of it may have appeared.</summary>
        public HashSet<long> Updates { get; } = [];

        public TimeSpan AliveAt { get; set; }

        public TimeSpan BlockedUntil { get; set; }
    }
}
