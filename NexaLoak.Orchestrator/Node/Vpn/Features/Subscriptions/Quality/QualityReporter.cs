using System.ComponentModel;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Quality;

/// <summary>Reads the TCP statistics of the VPN port, and reports them by network while the server has clients.</summary>
/// <remarks>Only downloads are measured, because a server cannot tell a throttled upload from a slow sender.</remarks>
internal sealed class QualityReporter(
    ITcpStatistics statistics,
    INetworks networks,
    VpnSite site,
    FleetState state,
    FleetProposer proposer,
    TimeProvider time,
    ILogger<QualityReporter> logger
) : Controller(time, logger)
{
    /// <summary>The time between two reports, and between two ratings.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(30);

    private const int ReadingsPerPeriod = 6;

    // A server with many connections has enough samples in fewer readings.
    private const int ConnectionsPerSkippedReading = 500;

    private readonly QualityCensus _census = new(networks);
    private int _readingsToSkip;
    private long? _reportedAt;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Period / ReadingsPerPeriod).When(state, IsNeeded);

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        FleetData fleet = state.View.Fleet;
        if (--_readingsToSkip < 0 && fleet.Nodes.GetValueOrDefault(site.Node) is { } self)
        {
            Read(fleet, self.ServicePort);
        }

        // A timer can fire a little early.
        if (Time.GetElapsedTime(_reportedAt ??= Time.GetTimestamp()) >= Period - TimeSpan.FromSeconds(1))
        {
            _reportedAt = Time.GetTimestamp();
            if (_census.EndPeriod() is { Networks.Count: > 0 } report)
            {
                proposer.TryForward(new Command { ReportQuality = report });
            }
        }

        return Task.CompletedTask;
    }

    // An only server has no order. An exit node cannot tell, because it sees only a part of the fleet.
    private bool IsNeeded(FleetData fleet) =>
        CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ReportQuality)
        && fleet.FindServer(site.Node) is { RunsEngine: true }
        && (site.IsExit || fleet.Nodes.Count > 1);

    private void Read(FleetData fleet, int port)
    {
        try
        {
            IReadOnlyList<TcpStatistics> connections = statistics.Read(port);
            _census.Add(connections, address => ClientAddresses.IsClient(fleet, address));
            _readingsToSkip = Math.Min(ReadingsPerPeriod - 1, connections.Count / ConnectionsPerSkippedReading);
        }
        catch (Exception error) when (error is Win32Exception or InvalidDataException)
        {
            Health.ReportTransient(error);
        }
    }
}
