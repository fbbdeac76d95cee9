using System.Net;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Bans.Freezes;

/// <summary>
/// Decides whose probes are padded, so that they fail on a path that freezes. One stalled connection makes its address suspect, and a
/// later one makes its network suspect. Thread-safe.
/// </summary>
internal sealed class FreezeTracker(INetworks networks, TimeProvider time)
{
    /// <summary>The most addresses, and the most padded probes that await their result.</summary>
    public const int MaxTracked = 20_000;

    private const int MinPadding = 32 << 10;
    private const int MaxPadding = 96 << 10;
    private const int PaddingStep = 8 << 10;

    // A padded probe that has not stalled by then has passed.
    private static readonly TimeSpan ResultDelay = TimeSpan.FromSeconds(6);

    private readonly Lock _lock = new();
    private readonly Dictionary<IPAddress, AddressHistory> _clients = [];
    private readonly Dictionary<IPEndPoint, (string Inbound, TimeSpan At)> _padded = [];
    private HashSet<IPEndPoint> _stalled = [];
    private Dictionary<string, uint> _suspectNetworks = [];

    private TimeSpan Now => time.GetElapsedTime(0);

    /// <summary>Evaluates the padded probes, and returns whether any address or network is suspect.</summary>
    /// <param name="stalled">The connections that are stalled now.</param>
    /// <param name="reported">The padding for the networks in which the fleet knows of a freeze.</param>
    public bool Update(IReadOnlyList<TcpConnection> stalled, IReadOnlyDictionary<string, uint> reported)
    {
        lock (_lock)
        {
            TimeSpan now = Now;
            foreach (TcpConnection connection in stalled)
            {
                if (_padded.Remove(connection.Remote, out (string Inbound, TimeSpan) probe))
                {
                    Track(connection.Remote.Address)?.RecordFailure(probe.Inbound, now);
                }
                else if (!_stalled.Contains(connection.Remote))
                {
                    Track(connection.Remote.Address)?.RecordStall(connection.Remote, PaddingBeyond(connection.Confirmed), now);
                }
            }

            _stalled = [.. stalled.Select(connection => connection.Remote)];
            foreach ((IPEndPoint passed, (string inbound, _)) in _padded.Where(probe => now - probe.Value.At >= ResultDelay))
            {
                _padded.Remove(passed);
                Track(passed.Address)?.RecordPass(inbound, now);
            }

            foreach ((IPAddress address, _) in _clients.Where(client => !client.Value.Prune(now)))
            {
                _clients.Remove(address);
            }

            _suspectNetworks = new Dictionary<string, uint>(reported);
            foreach (NetworkUse own in Count())
            {
                _suspectNetworks[own.Network] = Math.Max(own.ProbePadding, reported.GetValueOrDefault(own.Network));
            }

            return _suspectNetworks.Count > 0 || _clients.Values.Any(client => client.IsSuspect(now));
        }
    }

    /// <summary>Whether a connection carries a padded probe that awaits its result.</summary>
    public bool IsPadded(IPEndPoint source)
    {
        lock (_lock)
        {
            return _padded.ContainsKey(source);
        }
    }

    /// <summary>Whether an address's probes need <see cref="BeginProbe"/>. Otherwise they pass unchanged on every path.</summary>
    public bool DependsOnPath(IPAddress address)
    {
        string network = networks.Find(address).Network;
        lock (_lock)
        {
            AddressHistory? client = _clients.GetValueOrDefault(address);
            return client?.PassesEverywhere(Now) is not true && (PaddingFor(network) > 0 || client?.IsSuspect(Now) is true);
        }
    }

    /// <summary>The bytes to add to the answer to a probe; <c>null</c> if it gets no answer.</summary>
    /// <param name="source">The client's end of the connection that carries the probe.</param>
    /// <param name="inbound">The tag of that connection's inbound; empty if it is unknown.</param>
    public int? BeginProbe(IPEndPoint source, string inbound)
    {
        string network = networks.Find(source.Address).Network;
        lock (_lock)
        {
            TimeSpan now = Now;
            uint shared = PaddingFor(network);
            AddressHistory? client = shared > 0 ? Track(source.Address) : _clients.GetValueOrDefault(source.Address);
            ProbeHistory? path = client?.On(inbound);
            path?.LastProbe = (source, now);
            if (path is not null && !path.IsTestDue(now) && client?.CanReuse(inbound) is true)
            {
                return path.HasPassed ? 0 : null;
            }

            if (shared == 0 && client?.IsSuspect(now) is not true)
            {
                return 0;
            }

            int padding = (int)Math.Clamp(Math.Max(shared, client?.Padding ?? 0), MinPadding, MaxPadding);
            if (client is not null && _padded.Count < MaxTracked)
            {
                client.Padding = padding;
                client.On(inbound).RecordTest(now);
                _padded.TryAdd(source, (inbound, now));
            }

            return padding;
        }
    }

    /// <summary>The networks in which this server has seen an address stall repeatedly.</summary>
    public NetworkUse[] Count()
    {
        lock (_lock)
        {
            TimeSpan now = Now;
            return
            [
                .. from client in _clients
                where client.Value.MayBeFrozen(now)
                group client.Value by networks.Find(client.Key) into network
                select new NetworkUse
                {
                    Network = network.Key.Network,
                    Country = network.Key.Country,
                    FrozenClients = (uint)network.Count(client => client.KeepsFailing(now)),
                    ProbePadding = (uint)network.Max(client => client.Padding),
                },
            ];
        }
    }

    // The censor also drops the acknowledgments of the last round trip, which in slow start carried as much as all earlier ones.
    private static int PaddingBeyond(ulong acknowledged) => PaddingStep * (1 + (int)(2 * acknowledged / PaddingStep));

    private uint PaddingFor(string network) =>
        Math.Max(_suspectNetworks.GetValueOrDefault(network), _suspectNetworks.GetValueOrDefault(Stalls.AnyNetwork));

    private AddressHistory? Track(IPAddress address) =>
        _clients.GetValueOrDefault(address) ?? (_clients.Count < MaxTracked ? _clients[address] = new AddressHistory() : null);
}
