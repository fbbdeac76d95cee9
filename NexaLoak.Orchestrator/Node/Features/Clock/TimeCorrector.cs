using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Clock;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Clock;

/// <summary>While this node leads, corrects what a wrong clock has left in the state.</summary>
internal sealed partial class TimeCorrector(
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    TimeProvider time,
    ILogger<TimeCorrector> logger
) : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(15);

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval).WhenAgreed(state, Command.KindOneofCase.CorrectTimes);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        if (!ReferenceEquals(ClockCommands.Correct(fleet, proposer.NowUnixMs), fleet))
        {
            await proposer.ProposeAsync(new Command { CorrectTimes = new CorrectTimes() }, term, lost);
            LogCorrected();
        }
    }

    [LoggerMessage(LogLevel.Information, "Corrected quotas or bans that were recorded by a wrong clock.")]
    private partial void LogCorrected();
}
