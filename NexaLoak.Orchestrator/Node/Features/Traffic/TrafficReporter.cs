using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Traffic;

/// <summary>Reads what has passed through this server every few seconds, and tells the fleet twice a minute.</summary>
internal sealed class TrafficReporter(
    VpnSite site, TrafficMeter meter, TrafficBook book, IRaft raft, FleetState state, FleetProposer proposer, TimeProvider time,
    ILogger<TrafficReporter> logger)
    : Controller(time, logger)
{
    // An engine that is killed takes along what has passed since.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>Time between two reports: a quota is enforced within 30 s, and what is replicated stays little.</summary>
    public static readonly TimeSpan Rest = Interval * ReadingsPerReport;

    private const int ReadingsPerReport = 5;

    // The first report does not wait: the last node may have left traffic in the book.
    private int _readingsToWait;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        _readingsToWait = Math.Max(_readingsToWait - 1, 0);
        if (_readingsToWait == 0 || !meter.HasManyCounters)
        {
            // If saving fails, the counts stay in memory and are saved with the next reading.
            await meter.ReadAsync(cancellationToken);
        }

        bool isDue = _readingsToWait == 0 && raft.Status.IsReady && CommandKinds.IsAgreed(state.View.Fleet, Command.KindOneofCase.ReportTraffic);
        while (isDue && book.Next(Counted(state.View)) is { } report && proposer.TryForward(new Command { ReportTraffic = report }))
        {
            _readingsToWait = ReadingsPerReport;

            // The users that a full report leaves out would otherwise wait for as long as the others stay online.
            isDue = report.Parts.Sum(part => part.Users.Count) == TrafficCommands.MostUsers && await IsCountedAsync(report, cancellationToken);
        }
    }

    private ServerTraffic Counted(FleetView view) => view.Fleet.Traffic.Servers.GetValueOrDefault(site.Node, ServerTraffic.None);

    private async Task<bool> IsCountedAsync(ReportTraffic report, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(Interval, Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            for (FleetView view = state.View; Counted(view).IsNew(report.Epoch, report.Number);)
            {
                view = await state.WaitForChangeAsync(view.AppliedIndex, either.Token);
            }

            return true;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }
}
