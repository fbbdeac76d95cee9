using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Fleet.Upgrades;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Upgrades;

/// <summary>Decides the next step of an upgrade: a pure function.</summary>
internal static class UpgradePlanner
{
    // A server that rolls back reports the exact cause afterwards. It gets this much time for that.
    private const long RollbackMs = 210_000;

    /// <summary>The next step; <c>null</c> to wait, which ends with <see cref="Rollout.TurnLimit"/>.</summary>
    public static StepRollout? Next(FleetData fleet, Rollout rollout, ulong leader, long nowUnixMs)
    {
        if (rollout.Replaced is { } replaced && IsStillInstalling(fleet, replaced, nowUnixMs))
        {
            return null;
        }

        bool isOverdue = nowUnixMs - rollout.TurnUnixMs >= Rollout.TurnLimit.TotalMilliseconds;
        bool isWaiting = false;
        foreach (FleetNode node in fleet.Nodes.Values.Where(rollout.HasReached))
        {
            long judgedAt = rollout.IsSettled(node) ? nowUnixMs : nowUnixMs - RollbackMs;
            (TurnResult result, string symptom) = StagedChange.Judge(fleet, node, rollout.TurnUnixMs, judgedAt);
            if (result is TurnResult.Failed || (result is TurnResult.Waiting && isOverdue))
            {
                return Stop(StagedChange.Cause(node.Name, Rollout.Change, symptom));
            }

            isWaiting |= result is TurnResult.Waiting;
        }

        if (fleet.Nodes.TryGetValue(rollout.Current, out FleetNode? current) && !rollout.IsSettled(current))
        {
            return !isOverdue
                ? null
                : Stop(
                    $"The installation timed out after {Rollout.TurnLimit.TotalMinutes:0} minutes. "
                        + "On that server, check 'systemctl status nexaloak-upgrade.path' and 'journalctl -u nexaloak-upgrade'."
                );
        }

        return isWaiting ? null : Advance(fleet, rollout, leader, isOverdue);
    }

    /// <summary>Whether a server may still be testing or rolling back the package of an upgrade that another one has replaced.</summary>
    private static bool IsStillInstalling(FleetData fleet, Rollout replaced, long nowUnixMs) =>
        fleet.Nodes.TryGetValue(replaced.Current, out FleetNode? node)
        && !replaced.IsSettled(node)
        && nowUnixMs - replaced.TurnUnixMs < StagedChange.Limit.TotalMilliseconds + RollbackMs;

    // A server that does not serve would keep a bad package, so it comes after those that can test it. So does an overloaded one.
    private static StepRollout? Advance(FleetData fleet, Rollout rollout, ulong leader, bool isOverdue)
    {
        FleetNode? next = fleet
            .Nodes.Values.Where(node => !rollout.IsSettled(node) && fleet.Server(node).IsConnected)
            .MinBy(node =>
                (StagedChange.Rank(fleet, node), fleet.Server(node).IsOverloaded, node.RaftId == leader, fleet.Membership.Votes(node))
            );
        List<string> missing = [.. ReplacedServers.Remaining(fleet).Where(node => !rollout.IsSettled(node)).Select(node => node.Name)];
        return next is not null ? new StepRollout { Next = next.Name }
            : missing.Count == 0 ? new StepRollout { Done = true }
            : isOverdue ? Stop($"Start or remove the servers that the leader cannot reach: {Words.List(missing)}.")
            : null;
    }

    private static StepRollout Stop(string cause) => new() { Failure = FleetRules.ToText(cause) };
}
