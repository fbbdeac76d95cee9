using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Upgrades;

/// <summary>Proposes what <see cref="UpgradePlanner"/> decides.</summary>
internal sealed partial class RolloutController(
    IRaft raft, FleetState state, FleetProposer proposer, TimeProvider time, ILogger<RolloutController> logger)
    : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        if (fleet.Rollout is { State: RolloutState.Running } rollout
            && UpgradePlanner.Next(fleet, rollout, Raft.Id.Value, proposer.NowUnixMs) is { } step)
        {
            await proposer.ProposeAsync(new Command { StepRollout = step }.BasedOn(fleet), term, lost).ConfigureAwait(false);
            LogStep(
                rollout.Version,
                step.Next.Length > 0 ? $"installing on {step.Next}." : step.Done ? "installed on all servers." : step.Failure);
        }
    }

    [LoggerMessage(LogLevel.Information, "Upgrade to version {Version}: {Progress}")]
    private partial void LogStep(string version, string progress);
}
