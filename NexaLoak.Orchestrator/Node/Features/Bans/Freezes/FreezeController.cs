using System.ComponentModel;
using NexaLoak.Orchestrator.Features.Bans.Connections;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Bans.Freezes;

/// <summary>
/// Watches for stalled connections, and leads apps' probes through the <see cref="ProbeRelay"/> while anyone is suspect. At other times,
/// and after the node has stopped, probes depend only on the engine.
/// </summary>
/// <remarks>If the node hangs or crashes while probes pass through it, they fail, and apps take their next path until it is back.</remarks>
internal sealed class FreezeController(
    FreezeTracker tracker,
    IFreezeHost host,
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
    private IDisposable? _relay;

    // A node that has crashed may have left it so.
    private bool _mayBeRelayed = true;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Interval);

    /// <inheritdoc/>
    public override void Dispose()
    {
        _relay?.Dispose();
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
        if (isNeeded)
        {
            _relay ??= host.StartRelay(task => _ = WatchAsync(task, cancellationToken), cancellationToken);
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
        _relay?.Dispose();
        _relay = null;
        return RouteAsync(isRelayed: false);
    }

    // An engine forgets the route when it restarts, so each pass sets it again.
    private async Task RouteAsync(bool isRelayed)
    {
        _mayBeRelayed |= isRelayed;
        if (_mayBeRelayed)
        {
            _mayBeRelayed = !await host.TryRouteAsync(isRelayed) || isRelayed;
        }
    }

    private List<TcpConnection> ReadFrozen(FleetData fleet)
    {
        try
        {
            return host.ReadFrozen(port => IsPublic(fleet, port));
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
