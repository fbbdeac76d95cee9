using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Upgrades;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Tells how far an upgrade is.</summary>
internal static class UpgradeFindings
{
    /// <summary>Ends the remedy for a VPN service that does not run, because the state does not show a manual installation.</summary>
    public static Message RollBack => Message.Of("roll_back_package",
        $"If it keeps failing after an upgrade, run {Advised.Upgrade():upgrade} with the previous package, or with a corrected one once "
            + $"new features are active.");

    /// <summary>What there is to say.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, long nowUnixMs)
    {
        if (fleet.Rollout is not { } rollout)
        {
            return WithoutRollout(fleet) is { } finding ? [finding] : [];
        }

        FleetNode[] open = [.. fleet.Nodes.Values.Where(node => !rollout.IsSettled(node))];
        Message progress =
            Message.Of("upgrade_progress", $"{fleet.Nodes.Count - open.Length:done} of {fleet.Nodes.Count:total} servers are done.");
        return
        [
            rollout.State switch
            {
                RolloutState.Running => Running(fleet, rollout, progress, nowUnixMs),
                RolloutState.Stopped => Stopped(fleet, rollout, progress, nowUnixMs),
                _ => new Verdict(
                    VerdictLevel.NeedsYou,
                    Message.Of("upgrade_installed", $"All servers run version {rollout.Version:version}"),
                    rollout.BegunUnixMs,
                    CommandKinds.AwaitsFinish(fleet)
                        ? Message.Of("new_features_off", $"Features that the previous version does not support stay off.")
                        : "",
                    Message.Of("finish_or_roll_back",
                        $"If the fleet is healthy, run {Advised.FinishUpgrade():finish}. Until then you can roll back: run "
                            + $"{Advised.Upgrade():upgrade} with the previous package."),
                    FindingCodes.UpgradeUnfinished),
            },
        ];
    }

    /// <summary>The servers that a running upgrade keeps from serving. They roll back, so advice to repair them would mislead.</summary>
    public static List<string> Interrupted(FleetData fleet, NodeView view) =>
        view.IsFresh && fleet.Rollout is { State: RolloutState.Running } rollout ? Failing(fleet, rollout, view.NowUnixMs) : [];

    private static Verdict Running(FleetData fleet, Rollout rollout, Message progress, long nowUnixMs)
    {
        List<string> failing = Failing(fleet, rollout, nowUnixMs);
        Message outage = failing.Count == 0 ? "" : Message.Of("upgrade_outage",
            $"The upgrade has interrupted {Message.List(failing):servers}. A server that does not recover rolls back.");
        return new Wait(
            IsInTurn(fleet, rollout)
                ? Message.Of("installing_on", $"Version {rollout.Version:version} is being installed on {rollout.Current:server}")
                : Message.Of("installing", $"Version {rollout.Version:version} is being installed"),
            rollout.TurnUnixMs,
            Message.Join(" ", progress, outage),
            (long)Rollout.TurnLimit.TotalMilliseconds + TimeSpan.MillisecondsPerMinute,
            Message.Of("upgrade_stuck", $"Check that the fleet has a leader, and run {Advised.Upgrade():upgrade} with the package again.")
        ).At(nowUnixMs);
    }

    private static Verdict Stopped(FleetData fleet, Rollout rollout, Message progress, long nowUnixMs)
    {
        List<string> failing = Failing(fleet, rollout, nowUnixMs);
        return new Verdict(
            VerdictLevel.NeedsYou,
            IsInTurn(fleet, rollout)
                ? Message.Of("upgrade_stopped", $"The upgrade to {rollout.Version:version} has stopped at {rollout.Current:server}")
                : Message.Of("upgrade_halted", $"The upgrade to {rollout.Version:version} has stopped"),
            rollout.TurnUnixMs,
            Message.Join(" ", progress, Words.Sentence(rollout.Failure)),
            Message.Join(
                " ",
                Message.Of("retry_upgrade",
                    $"Fix the cause and run {Advised.InstallPackage():install} again, or roll back by running it with the previous "
                        + $"package."),
                failing.Count == 0 ? "" : Message.Of("roll_back_manually",
                    $"If the outage of {Message.List(failing):servers} lasts, install the previous package there with 'dpkg -i'.")));
    }

    private static bool IsInTurn(FleetData fleet, Rollout rollout) =>
        fleet.Nodes.TryGetValue(rollout.Current, out FleetNode? node) && !rollout.IsSettled(node);

    private static List<string> Failing(FleetData fleet, Rollout rollout, long nowUnixMs) =>
    [
        .. from node in fleet.Nodes.Values.Where(rollout.HasReached)
           where StagedChange.Judge(fleet, node, rollout.TurnUnixMs, nowUnixMs).Result is TurnResult.Waiting or TurnResult.Failed
           select node.Name,
    ];

    private static Verdict? WithoutRollout(FleetData fleet)
    {
        Message pending =
            Message.Of("rollback_possible", $"New features stay off, so every server can still return to the previous version.");
        if (ServerVersion.TooOldFor(fleet, fleet.AgreedKinds) is { Count: > 0 } behind)
        {
            List<string> voters = [.. behind.Where(name => fleet.Membership.Votes(fleet.Nodes[name]))];
            return voters.Count == 0
                ? Older(behind,
                    Message.Of("old_exit_node", $"An exit node with an older version serves users, but cannot become a voter."), "")
                : Older(
                    voters,
                    Message.Of("old_voter", $"A voter with an older version skips changes, so its copy of the state may be wrong."),
                    Message.Of("then_rejoin", $"Then remove each of these voters from the fleet, and join it again."));
        }

        return !CommandKinds.AwaitsFinish(fleet) ? null
            : ServerVersion.TooOldFor(fleet, CommandKinds.Known) is { Count: > 0 } old
                ? Older(old, pending,
                    Message.Of("then_finish", $"Then run {Advised.FinishUpgrade():finish}.")) with { Code = FindingCodes.UpgradeUnfinished }
            : new(VerdictLevel.NeedsYou, Message.Of("upgrade_not_finished", $"The upgrade is not finished"), 0, pending,
                Message.Of("finish_if_healthy",
                    $"If the fleet is healthy, run {Advised.FinishUpgrade():finish}."), FindingCodes.UpgradeUnfinished);
    }

    /// <summary>The finding for servers that must be updated.</summary>
    public static Verdict Older(List<string> servers, Message effect, Message nextStep) => new(
        VerdictLevel.NeedsYou,
        Message.Of("older_version", $"{Message.List(servers):servers} {(servers.Count == 1 ? "runs" : "run")} an older version"),
        0,
        effect,
        Message.Join(" ", Message.Of("update_servers", $"Update nexaloak on {Message.List(servers):servers}."), nextStep));
}
