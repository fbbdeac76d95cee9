using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Fleet.Subscriptions.Quality;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Quality;

/// <summary>Sums up a server's TCP counters by client, and summarizes the clients of each network. Not thread-safe.</summary>
internal sealed class QualityCensus(INetworks networks)
{
    /// <summary>How many periods between reports each report covers.</summary>
    public const int Periods = 3;

    private const int MaxClients = 20_000;

    // Fewer networks may be a few users with a weak signal.
    private const int MinNetworksForAll = 5;

    private readonly Queue<Dictionary<ulong, Client>> _earlier = [];
    private Dictionary<ulong, Client> _current = [];
    private Dictionary<ulong, TcpStatistics> _connections = [];

    /// <summary>Adds a reading of all connections.</summary>
    /// <param name="connections">A connection that has just closed may appear twice.</param>
    /// <param name="isClient">Whether an address belongs to a user, and not to a server that forwards users.</param>
    public void Add(IReadOnlyList<TcpStatistics> connections, Func<IPAddress, bool> isClient)
    {
        Dictionary<ulong, TcpStatistics> read = new(connections.Count);
        foreach (TcpStatistics now in connections)
        {
            TcpStatistics before = read.GetValueOrDefault(now.Cookie, _connections.GetValueOrDefault(now.Cookie));
            read[now.Cookie] = now;
            if (now.Packets <= before.Packets || now.Acknowledged < before.Acknowledged)
            {
                continue;
            }

            (ulong key, ClientTotals totals) = (KeyOf(now.Client), ClientTotals.Between(before, now));
            if (_current.TryGetValue(key, out Client known))
            {
                _current[key] = known with { Totals = known.Totals.Add(totals) };
            }
            else if (_current.Count < MaxClients && isClient(now.Client))
            {
                _current[key] = new Client(key, networks.Find(now.Client).Network, totals);
            }
        }

        _connections = read;
    }

    /// <summary>Ends a period, and reports on the networks with the most clients.</summary>
    public ReportQuality EndPeriod()
    {
        _earlier.Enqueue(_current);
        _current = [];
        Dictionary<ulong, Client> clients = [];
        foreach (Client client in _earlier.SelectMany(period => period.Values))
        {
            clients[client.Key] = clients.TryGetValue(client.Key, out Client known)
                ? known with
                {
                    Totals = known.Totals.Add(client.Totals),
                }
                : client;
        }

        if (_earlier.Count == Periods)
        {
            _earlier.Dequeue();
        }

        NetworkQuality[] all = [.. clients.Values.GroupBy(client => client.Network).Select(network => Summarize([.. network]))];
        IEnumerable<NetworkQuality> largest = all.OrderByDescending(one => one.Clients).ThenBy(one => one.Network, StringComparer.Ordinal);
        return new ReportQuality { Networks = { SummarizeAll(all).Concat(largest).Take(ServerQuality.MaxNetworks) } };
    }

    // As for device limits, a client is an IPv4 /24 or an IPv6 /64, because a carrier's NAT spreads one phone over several addresses.
    private static ulong KeyOf(IPAddress address)
    {
        Span<byte> bytes = stackalloc byte[16];
        address.TryWriteBytes(bytes, out _);
        return address.AddressFamily == AddressFamily.InterNetwork
            ? BinaryPrimitives.ReadUInt32BigEndian(bytes) >> 8
            : BinaryPrimitives.ReadUInt64BigEndian(bytes);
    }

    private static NetworkQuality Summarize(Client[] clients)
    {
        NetworkQuality quality = Summarize(
            clients[0].Network,
            clients.Select(client => client.Totals.Loss).OfType<double>(),
            clients.Select(client => client.Totals.Rate).OfType<double>()
        );
        (quality.Clients, quality.BestRttMs, quality.MedianRttMs) = Quantiles(clients.Select(client => client.Totals.MinRttMs).Order());
        quality.WorstRttMs = (uint)clients.Max(client => client.Totals.MaxRttMs);

        // The remainder of a prime depends on all bits of the key.
        quality.ClientBits = clients.Aggregate(0UL, (bits, client) => bits | (1UL << (int)(client.Key % 61)));
        return quality;
    }

    // A fault at the server's end affects every network, also those with too few clients to show it.
    private static NetworkQuality[] SummarizeAll(NetworkQuality[] all)
    {
        double[] losses = [.. all.Where(one => one.LossClients > 0).Select(one => (double)one.BestLoss)];
        double[] rates = [.. all.Where(one => one.RateClients > 0).Select(one => (double)one.BestRate)];
        return losses.Length < MinNetworksForAll
            ? []
            : [Summarize(ServerQuality.AllNetworks, losses, rates.Length < MinNetworksForAll ? [] : rates)];
    }

    private static NetworkQuality Summarize(string network, IEnumerable<double> losses, IEnumerable<double> rates)
    {
        var quality = new NetworkQuality { Network = network };
        (quality.LossClients, quality.BestLoss, quality.MedianLoss) = Quantiles(losses.Order());
        (quality.RateClients, quality.BestRate, quality.MedianRate) = Quantiles(rates.OrderDescending());
        return quality;
    }

    private static (uint Count, uint Best, uint Median) Quantiles(IEnumerable<double> bestFirst) =>
        bestFirst.ToArray() is [_, ..] values
            ? ((uint)values.Length, (uint)values[(values.Length - 1) / 4], (uint)values[values.Length / 2])
            : default;

    private readonly record struct Client(ulong Key, string Network, ClientTotals Totals);
}
