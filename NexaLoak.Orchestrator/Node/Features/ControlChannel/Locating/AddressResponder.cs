using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Features.ControlChannel.Exit;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Membership.Addresses;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.ControlChannel.Locating;

/// <summary>
/// Opens the fleet port where this server must prove its key and does not listen anyway: at a requested, spare or changed IPv6 address,
/// and on an exit node that has lost the voters. At all other times an exit node keeps the port closed.
/// </summary>
internal sealed class AddressResponder(
    ExitSite site,
    OwnPorts ports,
    OwnAddress own,
    ILocalAddresses machine,
    IRaft raft,
    FleetState state,
    TimeProvider time,
    ILogger<AddressResponder> logger
) : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReconnectTime = TimeSpan.FromSeconds(4);

    private readonly Dictionary<IPAddress, KeyListener> _listeners = [];
    private readonly ILogger _logger = logger;
    private long _ready = time.GetTimestamp();
    private IPAddress? _caller;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <summary>Where the last call since the previous use came from; <c>null</c> if there was none.</summary>
    public IPAddress? TakeCaller() => Interlocked.Exchange(ref _caller, null);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        if (ports.Fleet is null || IPAddress.IPv6Any.Equals(ports.Bound))
        {
            Complete();
            return;
        }

        _ready = raft.Status.IsReady ? Time.GetTimestamp() : _ready;
        IPAddress[] wanted =
        [
            .. Wanted(state.View.Fleet)
                .Select(IPAddress.Parse)
                .Where(address => !(IPAddress.Any.Equals(ports.Bound) && address.AddressFamily == AddressFamily.InterNetwork))
                .SelectMany(Receivers)
                .Where(address => !address.Equals(ports.Bound)),
        ];
        await CloseAsync([.. _listeners.Keys.Except(wanted)]);
        foreach (IPAddress address in wanted.Where(address => !_listeners.ContainsKey(address)))
        {
            try
            {
                KeyListener listener = _listeners[address] = new KeyListener(
                    new IPEndPoint(address, ports.Fleet.Port),
                    site,
                    caller => _caller = caller,
                    Time,
                    _logger
                );
                _ = WatchAsync(listener.Completion, cancellationToken);
            }
            catch (SocketException error)
            {
                Health.ReportTransient(error);
            }
        }
    }

    /// <inheritdoc/>
    protected override Task EndRunAsync() => CloseAsync([.. _listeners.Keys]);

    private IEnumerable<string> Wanted(FleetData fleet)
    {
        FleetNode? self = fleet.NodeByRaftId(raft.Id.Value);
        if (self?.Requested is { } request)
        {
            yield return request.Address;
        }

        if (self is { MustProveIpv6: true })
        {
            yield return self.LastIpv6;
        }

        foreach (SpareAddress spare in fleet.Bans.SparesOf(self?.Name ?? ""))
        {
            yield return spare.Address;
        }

        if (ports.Bound is null && Time.GetElapsedTime(_ready) >= ReconnectTime)
        {
            yield return own.Current;
        }
    }

    // NAT delivers a call to a private IPv4 address, at some providers even if the public one is on the interface.
    private IEnumerable<IPAddress> Receivers(IPAddress address) =>
        IPAddress.IsLoopback(address)
            ? [address]
            : from one in machine.Read()
            where one.Address.AddressFamily == address.AddressFamily
            let isTranslated = address.AddressFamily == AddressFamily.InterNetwork && one.HasGateway && !AddressRanges.IsPublic(one.Address)
            where one.Address.Equals(address) || isTranslated
            select one.Address;

    private async Task CloseAsync(IPAddress[] addresses)
    {
        foreach (IPAddress address in addresses)
        {
            await _listeners[address].DisposeAsync();
            _listeners.Remove(address);
        }
    }
}
