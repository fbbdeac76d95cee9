using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Replicates this voter's fetches in one command for each interval. The next one repeats a report that was lost.</summary>
internal sealed class FetchReporter(
    PendingFetches fetches,
    DeviceAdmission devices,
    FleetState state,
    FleetProposer proposer,
    TimeProvider time,
    ILogger<FetchReporter> logger
) : Controller(time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    /// <inheritdoc/>
    public override Placement Placement => Placement.Voters;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval).WhenAgreed(state, Command.KindOneofCase.ReportFetches);

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        if (fetches.NextReport(state.View.Fleet, Time) is { } report)
        {
            proposer.TryForward(new Command { ReportFetches = report });
        }

        if (devices.NextReport() is { } hardwareIds)
        {
            proposer.TryForward(new Command { ReportHardwareIds = hardwareIds });
        }

        return Task.CompletedTask;
    }
}
