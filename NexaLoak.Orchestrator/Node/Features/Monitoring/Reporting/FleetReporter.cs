using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Monitoring.Reporting;

/// <summary>While this node leads, its log says what people read elsewhere, each time that it changes.</summary>
internal sealed partial class FleetReporter(IRaft raft, StatusReader reader, TimeProvider time, ILogger<FleetReporter> logger)
    : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private string _told = "";

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <inheritdoc/>
    protected override Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        Verdict verdict = reader.Summarize().Verdict;
        if (verdict.Headline != _told)
        {
            _told = verdict.Headline;
            LogVerdict(verdict.Level == VerdictLevel.NeedsYou ? LogLevel.Warning : LogLevel.Information, verdict.Headline, verdict.Doing, verdict.You);
        }

        return Task.CompletedTask;
    }

    [LoggerMessage("{Headline}. Fleet: {Doing} You: {You}")]
    private partial void LogVerdict(LogLevel level, string headline, string doing, string you);
}
