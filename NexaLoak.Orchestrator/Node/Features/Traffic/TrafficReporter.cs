using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Traffic;

/// <summary>Reads what has passed through this server every few seconds, and tells the fleet twice a minute.</summary>
internal sealed class TrafficReporter(
    VpnSite site, TrafficMeter meter, TrafficBook book, FleetState state, FleetProposer proposer, TimeProvider time,
    ILogger<TrafficReporter> logger)
    : Controller(time, logger)
{
    // An engine that is killed takes along what has passed since.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>Time between two reports: a limit is kept within a minute, and what is replicated stays little.</summary>
    public static readonly TimeSpan Rest = Interval * ReadingsPerReport;

    private const int ReadingsPerReport = 5;

    private long _readings;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        // If saving fails, the counts stay in memory and are saved with the next reading.
        await meter.ReadAsync(cancellationToken);
        FleetData fleet = state.View.Fleet;
        if (++_readings % ReadingsPerReport == 0 && CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ReportTraffic)
            && book.Next(fleet.Traffic.Servers.GetValueOrDefault(site.Node, ServerTraffic.None)) is { } report)
        {
            proposer.TryForward(new Command { ReportTraffic = report });
        }
    }
}
