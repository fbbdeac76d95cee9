using System.Collections.Immutable;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Monitoring.Reporting;

/// <summary>Notes when each of the <see cref="ObservedWaits"/> began, whether or not anyone reads the status.</summary>
internal sealed class WaitTimer(
    NodeDescription node,
    IRaft raft,
    FleetState state,
    IVpnReporter vpn,
    TimeProvider time,
    ILogger<WaitTimer> logger
) : Controller(time, logger), IStatusSource
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private volatile ImmutableDictionary<string, long> _starts = ImmutableDictionary<string, long>.Empty;
    private string[] _previous = [];

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.NowAndEvery(Interval);

    /// <inheritdoc/>
    public NodeView AddToView(NodeView own, FleetData fleet) => own with { WaitStarts = _starts };

    /// <inheritdoc/>
    protected override Task ReconcileAsync(CancellationToken cancellationToken)
    {
        long now = Time.GetUtcNow().ToUnixTimeMilliseconds();
        bool isCatchingUp = raft.Status is { IsReady: false, Leader.IsNone: false };
        string[] current = [.. ObservedWaits.Of(state.View.Fleet, node.Name, isCatchingUp, vpn.Report)];

        // One good sample does not end a wait: an engine that keeps exiting also runs for a moment.
        _starts = current.Union(_previous).ToImmutableDictionary(wait => wait, wait => _starts.GetValueOrDefault(wait, now));
        _previous = current;
        return Task.CompletedTask;
    }
}
