using System.Net;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Vpn.Connections;

/// <summary>When each user last made a request from each address. It does no I/O, and is not thread-safe.</summary>
internal sealed class RecentRequests
{
    private readonly Dictionary<(ulong User, IPAddress Address), AccessEntry> _latest = [];

    /// <summary>The users who are connected, or just were.</summary>
    public IEnumerable<ulong> Users => _latest.Keys.Select(source => source.User);

    /// <summary>Adds requests, and forgets the addresses that have left.</summary>
    public void Update(IEnumerable<AccessEntry> entries, IEnumerable<UserConnection> connections, TimeSpan now)
    {
        // An app tests all its entries, also over IPv6 and through relays, and would displace itself.
        foreach (AccessEntry entry in entries.Where(entry => entry is { IsProbe: false, Connection.Label.Length: > 0 }))
        {
            _latest[SourceOf(entry.Connection)] = entry;
        }

        HashSet<(ulong, IPAddress)> connected = [.. connections.Select(SourceOf)];
        foreach (((ulong, IPAddress) source, AccessEntry entry) in _latest)
        {
            if (now - entry.Time > DevicePresence.MaxSilence && !connected.Contains(source))
            {
                _latest.Remove(source);
            }
        }
    }

    /// <summary>The devices of some users, given the open connections and how long the peer of each has been silent.</summary>
    public IReadOnlyList<DeviceUse> DevicesOf(
        Func<ulong, bool> isMeant,
        IEnumerable<(UserConnection Connection, long SilentMs)> open,
        TimeSpan now
    )
    {
        ILookup<(ulong, IPAddress), long> silences = open.ToLookup(one => SourceOf(one.Connection), one => one.SilentMs);
        return
        [
            .. from source in _latest.Keys
            where isMeant(source.User)
            group source by (source.User, Device: DeviceKey.Of(source.User, source.Address)) into device
            let last = device.Select(source => _latest[source]).MaxBy(entry => entry.Time)!
            select new DeviceUse
            {
                User = device.Key.User,
                Device = device.Key.Device,
                Inbound = last.Inbound,
                Address = last.Connection.Client.Address.ToString(),
                IsOpen = device.Any(source => silences.Contains(source)),
                IdleMs = device.Min(source => silences[source].Append((long)(now - _latest[source].Time).TotalMilliseconds).Min()),
            },
        ];
    }

    private static (ulong, IPAddress) SourceOf(UserConnection connection) =>
        (FleetUsers.NumberIn(connection.Label), connection.Client.Address);
}
