using System.ComponentModel;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Features.Bans.Connections;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Firewall;
using NexaLoak.Orchestrator.Features.Vpn.Merging;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;

namespace NexaLoak.Orchestrator.Features.Bans.Freezes;

/// <summary>
/// Watches for stalled connections, and leads apps' probes through the <see cref="ProbeRelay"/> while anyone is suspect. At other times,
/// and after the node has stopped, probes depend only on the engine.
/// </summary>
internal sealed class FreezeController(
    FreezeTracker tracker,
    ConnectionReporter reporter,
    VpnSite site,
    VpnSettings settings,
    FleetState state,
    TimeProvider time,
    ILogger<FreezeController> logger
) : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(4);

    private (ulong Version, PortRange[] Ranges) _ports = (0, []);
    private string[] _reportedNetworks = [];
    private TcpListener? _listener;

    // A node that has crashed may have left it so.
    private bool _mayBeRelayed = true;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Interval);

    /// <inheritdoc/>
    public override void Dispose()
    {
        _listener?.Dispose();
        base.Dispose();
    }

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        if (site.UsersSocket.Length == 0)
        {
            Complete();
            return;
        }

        FleetData fleet = state.View.Fleet;
        bool isNeeded = tracker.Update(ReadFrozen(fleet), Stalls.PaddingIn(fleet));
        if (isNeeded && _listener is null)
        {
            _listener = new TcpListener(ProbeRoute.Relay);
            _listener.Start();
            _ = WatchAsync(AcceptAsync(_listener, cancellationToken), cancellationToken);
        }

        // Otherwise an app would have to stall on each server in turn.
        string[] networks = [.. tracker.Count().Select(use => use.Network)];
        if (networks.Except(_reportedNetworks).Any())
        {
            reporter.Report();
        }

        _reportedNetworks = networks;
        await RouteAsync(isNeeded);
    }

    /// <inheritdoc/>
    protected override Task EndRunAsync()
    {
        _listener?.Dispose();
        _listener = null;
        return RouteAsync(isRelayed: false);
    }

    // An engine forgets the route when it restarts, so each pass sets it again.
    private async Task RouteAsync(bool isRelayed)
    {
        _mayBeRelayed |= isRelayed;
        if (_mayBeRelayed && File.Exists(site.UsersSocket))
        {
            string outbound = isRelayed ? ProbeRoute.RelayTag : "";
            _mayBeRelayed = !await EngineBalancers.TryOverrideAsync(site.UsersSocket, ProbeRoute.Tag, outbound) || isRelayed;
        }
    }

    private async Task AcceptAsync(TcpListener listener, CancellationToken cancellationToken)
    {
        var relay = new ProbeRelay(new UnixDomainSocketEndPoint($"\0{ProbeRoute.SocketName(site)}"), tracker.BeginProbe, logger);
        while (true)
        {
            Socket connection = await listener.AcceptSocketAsync(cancellationToken);
            connection.NoDelay = true;
            _ = WatchAsync(relay.ServeAsync(connection, cancellationToken), cancellationToken);
        }
    }

    private List<TcpConnection> ReadFrozen(FleetData fleet)
    {
        try
        {
            return TcpTable.ReadFrozen(port => IsPublic(fleet, port));
        }
        catch (Exception error) when (error is Win32Exception or InvalidDataException)
        {
            Health.ReportTransient(error);
            return [];
        }
    }

    private bool IsPublic(FleetData fleet, int port)
    {
        if (fleet.DocumentOn(site.Node) is { Text.Length: > 0 } document && document.Version != _ports.Version)
        {
            var config = OperatorDocument.Parse(document.Text, "the VPN config");
            _ports = (document.Version, [.. PublicPorts.Of(config, settings.Port, $"{site.Address}")]);
        }

        return _ports.Ranges.Any(range => range.First <= port && port <= range.Last);
    }
}
