using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Server;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Traffic;

/// <summary>Reads this server's traffic every few seconds. Reports it twice a minute, and at once if a quota is nearly used up.</summary>
internal sealed class TrafficReporter(
    VpnSite site, TrafficMeter meter, TrafficBook book, IServiceHost host, IRaft raft, FleetState state, FleetProposer proposer,
    TimeProvider time, ILogger<TrafficReporter> logger, IVoterQuotas? voters = null)
    : Controller(time, logger)
{
    // An engine that is killed takes along what has passed since.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    /// <summary>Time between two regular reports, which keeps the replicated data small.</summary>
    public static readonly TimeSpan Rest = Interval * ReadingsPerReport;

    // An engine with many users or large geo files takes a while to open its API.
    private static readonly TimeSpan MaxFailureTime = TimeSpan.FromSeconds(30);

    private const int ReadingsPerReport = 5;

    // The first report does not wait: the last node may have left traffic in the book.
    private int _readingsToWait;
    private long? _failingSince;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        _readingsToWait = Math.Max(_readingsToWait - 1, 0);
        if (_readingsToWait == 0 || !meter.HasManyCounters || _failingSince is not null)
        {
            // If saving fails, the counts stay in memory and are saved with the next reading.
            // An overloaded engine keeps its counters for a later reading, and the status already names the cause.
            bool hasFailed = !await meter.ReadAsync(cancellationToken) && !Overload.IsReported(state.View.Fleet, site.Node)
                && await host.IsRunningAsync(cancellationToken) && File.Exists(host.File) && EngineApi.IsOpenIn(File.ReadLines(host.File));
            _failingSince = hasFailed ? _failingSince ?? Time.GetTimestamp() : null;
        }

        await ReportAsync(cancellationToken);
        if (_failingSince is { } since && Time.GetElapsedTime(since) >= MaxFailureTime)
        {
            throw new OperatorException(
                $"Traffic is not counted and quotas do not run out, because the engine's API does not answer: {meter.LastError} "
                    + $"If that lasts, run 'nexaloak vpn restart {site.Node}', which loses the uncounted traffic.");
        }
    }

    private async Task ReportAsync(CancellationToken cancellationToken)
    {
        bool isDue = raft.Status.IsReady && CommandKinds.IsAgreed(state.View.Fleet, Command.KindOneofCase.ReportTraffic)
            && (_readingsToWait == 0 || await IsUrgentAsync(cancellationToken));
        while (isDue && book.Next(Counted(state.View)) is { } report && proposer.TryForward(new Command { ReportTraffic = report }))
        {
            _readingsToWait = ReadingsPerReport;

            // The users that a full report leaves out would otherwise wait for as long as the others stay online.
            isDue = report.Parts.Sum(part => part.Users.Count) == TrafficCommands.MostUsers && await IsCountedAsync(report, cancellationToken);
        }
    }

    private async Task<bool> IsUrgentAsync(CancellationToken cancellationToken)
    {
        FleetView view = state.View;
        TrafficPart uncounted = book.Uncounted(Counted(view));
        return uncounted.Users.Count > 0 && (voters is null
            ? Quota.IsUrgent(view.Fleet, uncounted, proposer.NowUnixMs)
            : await voters.IsUrgentAsync(uncounted, cancellationToken));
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
