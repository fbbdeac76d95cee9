using NexaLoak.Orchestrator.Fleet;
using Raft.Core.Node;
using Raft.Core.Node.Leading;

namespace NexaLoak.Orchestrator.Features;

/// <summary>
/// A controller that runs while this node is the confirmed leader. A proposal that is lost, or refused because the state has moved on,
/// restarts the run and degrades the controller only if that keeps happening.
/// </summary>
internal abstract class LeaderController(IRaft raft, TimeProvider time, ILogger logger) : Controller(time, logger)
{
    private ulong _term;

    /// <inheritdoc/>
    public sealed override Placement Placement => Placement.Leader;

    /// <summary>This node.</summary>
    protected IRaft Raft { get; } = raft;

    /// <summary>The delay after a lost or refused proposal.</summary>
    protected virtual TimeSpan InterruptionDelay => TimeSpan.FromSeconds(1);

    /// <summary>Does one pass.</summary>
    /// <param name="term">The term in which this node leads.</param>
    /// <param name="lost">Cancelled when the leadership or the run ends.</param>
    protected abstract Task ReconcileAsync(ulong term, CancellationToken lost);

    /// <inheritdoc/>
    protected sealed override Task ReconcileAsync(CancellationToken cancellationToken) => ReconcileAsync(_term, cancellationToken);

    /// <summary>Called when the leadership of <paramref name="term"/> is lost.</summary>
    protected virtual void OnLost(ulong term) { }

    private protected sealed override Task SuperviseWhereActiveAsync(CancellationToken stoppingToken) =>
        new Work(this).RunAsync(stoppingToken);

    private protected sealed override TimeSpan? DelayAfterInterruption(Exception error) =>
        error is NotLeaderException or ProposalDroppedException or OutcomeUnknownException or CommandRefusedException
            ? InterruptionDelay
            : null;

    private sealed class Work(LeaderController controller) : LeaderWork(controller.Raft, controller.Time)
    {
        protected override Task LeadAsync(ulong term, CancellationToken lost)
        {
            controller._term = term;
            return controller.SuperviseAsync(lost);
        }

        protected override void OnLost(ulong term) => controller.OnLost(term);
    }
}
