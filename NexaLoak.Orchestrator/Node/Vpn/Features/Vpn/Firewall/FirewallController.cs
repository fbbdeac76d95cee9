using System.Net;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Xray.Config;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Vpn.Firewall;

/// <summary>Keeps the ports of the VPN config, and of the reverse relays that enter here, open in this server's firewall.</summary>
internal sealed partial class FirewallController(
    VpnSettings settings,
    VpnSite site,
    VpnConfigurator configurator,
    VpnReporter reporter,
    NetworkChanges network,
    IRaft raft,
    FleetState state,
    TimeProvider time,
    ILogger<FirewallController> logger
) : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // A reload of nftables drops the rules, and ufw may be enabled at any time.
    private static readonly TimeSpan Repeat = TimeSpan.FromMinutes(1);

    private (ulong Version, string Address, PortRange[] Ports) _document = (0, "", []);
    private string? _asked;
    private long _askedAt;
    private string _error = "";

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Interval);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        // No user comes to a loopback address, such as those of a demo.
        if (IPAddress.IsLoopback(site.Address) || !(File.Exists("/usr/sbin/ufw") || File.Exists("/usr/sbin/nft")))
        {
            return;
        }

        string wanted = PortRange.Write(settings.Firewall ? Wanted(state.View.Fleet) : []);
        bool isNew = wanted != _asked && (wanted.Length > 0 || network.HasAsked(NetworkChanges.Ports));
        if (isNew || (wanted.Length + _error.Length > 0 && Time.GetElapsedTime(_askedAt) >= Repeat))
        {
            await ApplyAsync(wanted, cancellationToken);
        }
    }

    private IEnumerable<PortRange> Wanted(FleetData fleet)
    {
        IEnumerable<PortRange> last = PortRange.Read(_asked?.Split('\n') ?? network.LastAsked(NetworkChanges.Ports));
        if (!raft.Status.IsReady || !fleet.Nodes.TryGetValue(site.Node, out var self))
        {
            return last;
        }

        if (!fleet.Server(self).RunsEngine)
        {
            return [new PortRange("tcp", settings.Port, settings.Port)];
        }

        IEnumerable<PortRange> relays = fleet
            .Relays.Relays.Values.Where(relay => relay.IsReverse && relay.Entry == site.Node)
            .SelectMany(relay => relay.EntryPorts)
            .SelectMany(port => (PortRange[])[new("tcp", port, port), new("udp", port, port)]);
        VpnDocument document = fleet.DocumentOn(site.Node);
        if (settings.Run is VpnRun.Elsewhere || document.Version == 0 || !fleet.Server(self).HasPublicAddress)
        {
            return relays;
        }

        // The engine serves the previous config until it has accepted the new one, and returns to it if a candidate fails its checks.
        IEnumerable<PortRange> wanted = relays.Concat(PortsOf(document, configurator.AddressIn(fleet)));
        bool isOnTrial = fleet.VpnRollout.Steps.GetValueOrDefault(site.Node) is { IsOpen: true };
        return reporter.Report.DocumentVersion == document.Version && !isOnTrial ? wanted : wanted.Concat(last);
    }

    private PortRange[] PortsOf(VpnDocument document, string address)
    {
        if (_document.Version != document.Version || _document.Address != address)
        {
            _document = (document.Version, address, []);
            try
            {
                _document.Ports = [.. PublicPorts.Of(OperatorDocument.Parse(document.Text, "the VPN config"), settings.Port, address)];
            }
            catch (OperatorException error)
            {
                LogFailed(error.Message);
            }
        }

        return _document.Ports;
    }

    private async Task ApplyAsync(string wanted, CancellationToken cancellationToken)
    {
        try
        {
            await network.ApplyAsync(NetworkChanges.Ports, wanted, cancellationToken);
            _error = "";
            Health.Report(null);
        }
        catch (OperatorException error)
        {
            Health.Report(wanted.Length > 0 ? error : null);
            if (error.Message != _error)
            {
                LogFailed(_error = error.Message);
            }
        }

        (_asked, _askedAt) = (wanted, Time.GetTimestamp());
    }

    [LoggerMessage(LogLevel.Warning, "The firewall may block ports of the VPN config; 'nexaloak doctor' lists them. {Reason}")]
    private partial void LogFailed(string reason);
}
