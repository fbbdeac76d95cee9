using System.Net;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Bans.Connections;

/// <summary>Counts by network how the connections of the last ten minutes fared. Only the counts are told to others.</summary>
internal sealed class ConnectionCensus(NetworkTable networks)
{
    private const long WindowMs = 600_000;
    private const int MinStalledMinutes = 3;

    private readonly Dictionary<IPEndPoint, Seen> _seen = [];
    private long _nowMs;

    /// <summary>Takes in what there is now.</summary>
    public void Add(IEnumerable<TcpConnection> connections, long nowMs)
    {
        _nowMs = nowMs;
        foreach (TcpConnection connection in connections)
        {
            if (!_seen.TryGetValue(connection.Remote, out Seen? seen))
            {
                _seen[connection.Remote] = seen = new Seen { FirstMs = nowMs };
            }

            // One that has come through was not frozen, whatever it looked like before.
            seen.LastMs = nowMs;
            seen.HeardMs = nowMs - connection.SilentMs;
            seen.IsOpen |= !connection.IsHalfOpen;
            seen.IsGood |= connection.IsGood;
            seen.IsStalled = !seen.IsGood && (connection.IsStalled || (seen.IsStalled && connection.Backoff > 0));
        }

        foreach (IPEndPoint gone in _seen.Where(known => nowMs - known.Value.LastMs > WindowMs).Select(known => known.Key).ToArray())
        {
            _seen.Remove(gone);
        }
    }

    /// <summary>The counts, of the networks with the most users.</summary>
    public IReadOnlyList<NetworkUse> Count() =>
    [
        .. _seen.GroupBy(known => networks.Find(known.Key.Address))
            .Select(network => new NetworkUse
            {
                Network = network.Key.Network,
                Country = network.Key.Country,
                Clients = (uint)network.Where(known => known.Value.IsOpen).Select(known => known.Key.Address).Distinct().Count(),
                Stalled = (uint)network.Count(known => known.Value.IsStalled),
                Good = (uint)network.Count(known => known.Value.IsGood),
                HalfOpen = (uint)network.Count(known => !known.Value.IsOpen),
                SilentSeconds = network.Where(known => known.Value.IsGood)
                    .Min(known => (uint?)((_nowMs - known.Value.HeardMs) / TimeSpan.MillisecondsPerSecond)) ?? 0,
            })
            .OrderByDescending(network => network.Clients + network.HalfOpen)
            .ThenBy(network => network.Network, StringComparer.Ordinal)
            .Take(FleetLimits.NetworksPerServer),
    ];

    /// <summary>The networks in which new connections have stalled in several minutes. A lost signal stalls all of them at once.</summary>
    public IEnumerable<string> RepeatedlyStalled() =>
        from known in _seen
        where known.Value.IsStalled
        group known.Value.FirstMs / TimeSpan.MillisecondsPerMinute by networks.Find(known.Key.Address).Network into minutes
        where minutes.Distinct().Count() >= MinStalledMinutes
        select minutes.Key;

    private sealed class Seen
    {
        public long FirstMs;
        public long LastMs;
        public long HeardMs;
        public bool IsOpen;
        public bool IsGood;
        public bool IsStalled;
    }
}
