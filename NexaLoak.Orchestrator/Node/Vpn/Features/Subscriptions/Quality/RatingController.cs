using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Quality;

/// <summary>Runs the <see cref="ServerRater"/> on the leader, and commits its changes.</summary>
internal sealed class RatingController(
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    TimeProvider time,
    ILogger<RatingController> logger
) : LeaderController(raft, time, logger)
{
    private readonly ServerRater _rater = new();

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(QualityReporter.Period).WhenAgreed(state, Command.KindOneofCase.RateServers);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        if (_rater.Next(state.View.Fleet, proposer.NowUnixMs) is { } changes)
        {
            await proposer.ProposeAsync(new Command { RateServers = changes }, term, lost);
        }
    }
}
