using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Fleet.Upgrades;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Upgrades;

/// <summary>While this node leads, gives the fleet's package to one server after the other: first to those without a vote, last to itself.</summary>
internal sealed partial class RolloutController(
    IRaft raft, FleetState state, FleetProposer proposer, TimeProvider time, ILogger<RolloutController> logger)
    : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    // A package of 100 MiB over a slow line, and a system that goes back to the last one.
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(20);

    // Its users come back first. One whose service was down before holds nobody up for longer.
    private static readonly TimeSpan Recovery = TimeSpan.FromMinutes(2);

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.Every(Interval);

    /// <summary>The next step; <c>null</c> while the server whose turn it is has time.</summary>
    public static StepRollout? Next(FleetData fleet, Rollout rollout, ulong leader, long nowUnixMs)
    {
        if (fleet.Nodes.TryGetValue(rollout.Current, out FleetNode? current) && !rollout.IsSettled(current))
        {
            return nowUnixMs - rollout.CurrentUnixMs < Patience.TotalMilliseconds ? null : new StepRollout
            {
                Failure = $"The installation timed out after {Patience.TotalMinutes:0} minutes. "
                    + "On that server, check 'systemctl status nexaloak-upgrade.path' and 'journalctl -u nexaloak-upgrade'.",
            };
        }

        // Nobody goes before the last one is well again: two at a time could be too many.
        bool isRecovering = current is not null && !fleet.Server(current).AcceptsUsers
            && nowUnixMs - rollout.CurrentUnixMs < Recovery.TotalMilliseconds;
        if (isRecovering || (current is not null && !IsBack(fleet.Server(current))))
        {
            return null;
        }

        FleetNode? next = fleet.Nodes.Values.Where(node => !rollout.IsSettled(node) && IsBack(fleet.Server(node)))
            .MinBy(node => node.RaftId == leader ? 2 : fleet.Membership.Votes(node) ? 1 : 0);
        return next is not null ? new StepRollout { Next = next.Name }
            : ReplacedServers.Remaining(fleet).All(rollout.IsSettled) ? new StepRollout { Done = true }
            : null;
    }

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        FleetData fleet = state.View.Fleet;
        if (fleet.Rollout is { State: RolloutState.Running } rollout && Next(fleet, rollout, Raft.Id.Value, proposer.NowUnixMs) is { } step)
        {
            await proposer.ProposeAsync(new Command { StepRollout = step }.BasedOn(fleet), term, lost).ConfigureAwait(false);
            LogStep(
                rollout.Version,
                step.Next.Length > 0 ? $"installing on {step.Next}." : step.Done ? "installed on all servers." : step.Failure);
        }
    }

    private static bool IsBack(ServerView server) => server is { IsConnected: true, HasCrashed: false };

    [LoggerMessage(LogLevel.Information, "Upgrade to version {Version}: {Progress}")]
    private partial void LogStep(string version, string progress);
}
