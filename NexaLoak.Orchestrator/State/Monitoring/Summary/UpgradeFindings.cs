using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Tells how far an upgrade is.</summary>
internal static class UpgradeFindings
{
    /// <summary>What there is to say.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet)
    {
        if (fleet.Rollout is not { } rollout)
        {
            return WithoutRollout(fleet) is { } finding ? [finding] : [];
        }

        FleetNode[] open = [.. fleet.Nodes.Values.Where(node => !rollout.IsSettled(node))];
        string progress = $"{fleet.Nodes.Count - open.Length} of {fleet.Nodes.Count} servers are done.";
        return
        [
            rollout.State switch
            {
                RolloutState.Running => new Verdict(
                    VerdictLevel.Handled,
                    $"Version {rollout.Version} is being installed{(rollout.Current.Length > 0 ? $" on {rollout.Current}" : "")}",
                    rollout.BegunUnixMs, progress, Findings.NothingToDo),
                RolloutState.Stopped => new Verdict(
                    VerdictLevel.NeedsYou,
                    $"The upgrade to {rollout.Version} has stopped at {rollout.Current}",
                    rollout.CurrentUnixMs,
                    $"{progress} {rollout.Current}: {Words.Sentence(rollout.Failure)}",
                    "Fix the cause and run 'nexaloak upgrade' again, or roll back by running it with the previous package."),
                _ => new Verdict(
                    VerdictLevel.NeedsYou,
                    $"All servers run version {rollout.Version}",
                    rollout.BegunUnixMs,
                    "Features that the previous version does not support stay off.",
                    "If the fleet is healthy, run 'nexaloak upgrade finish'. Until then you can roll back: "
                        + "run 'nexaloak upgrade' with the previous package.",
                    FindingCodes.UpgradeUnfinished),
            },
        ];
    }

    private static Verdict? WithoutRollout(FleetData fleet)
    {
        const string Pending = "New features stay off, so every server can still return to the previous version.";
        if (ServerVersion.TooOldFor(fleet, fleet.AgreedKinds) is { Count: > 0 } behind)
        {
            List<string> voters = [.. behind.Where(name => fleet.Membership.Votes(fleet.Nodes[name]))];
            return voters.Count == 0
                ? Older(behind, "An exit node with an older version serves users, but cannot become a voter.", "")
                : Older(
                    voters,
                    "A voter with an older version skips changes, so its copy of the state may be wrong.",
                    " Then remove each of these voters from the fleet, and join it again.");
        }

        return !CommandKinds.AwaitsFinish(fleet) ? null
            : ServerVersion.TooOldFor(fleet, CommandKinds.Known) is { Count: > 0 } old
                ? Older(old, Pending, " Then run 'nexaloak upgrade finish'.") with { Code = FindingCodes.UpgradeUnfinished }
            : new(VerdictLevel.NeedsYou, "The upgrade is not finished", 0, Pending,
                "If the fleet is healthy, run 'nexaloak upgrade finish'.", FindingCodes.UpgradeUnfinished);
    }

    private static Verdict Older(List<string> servers, string effect, string nextStep) => new(
        VerdictLevel.NeedsYou,
        $"{Words.List(servers)} {(servers.Count == 1 ? "runs" : "run")} an older version",
        0,
        effect,
        $"Update nexaloak on {Words.List(servers)}.{nextStep}");
}
