using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;

/// <summary>Describes rollouts and rollbacks for the status and for alerts.</summary>
internal static class VpnRolloutFindings
{
    // Longer than any of the planner's own waits.
    private const long StallMs = 15 * TimeSpan.MillisecondsPerMinute;
    private const long DrainMs = 5 * TimeSpan.MillisecondsPerMinute;

    /// <summary>The findings, if any.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, NodeView view)
    {
        VpnRollout rollout = fleet.VpnRollout;
        if (rollout.IsActive)
        {
            Message headline = Message.Of("rolling_out", $"Rolling out {VpnRevisions.DescribeCandidate(fleet):change}");
            Message remedy = Message.Of("rollout_stuck", $"Run {Advised.CancelRollout():cancel}, and make the change again.");
            Verdict wait = new Wait(headline, rollout.ProgressUnixMs, Progress(fleet), StallMs, remedy).At(view.NowUnixMs);

            // Servers present the old certificate until their turn.
            yield return headline.Text.Contains(Secrets.SecretNames.DomainTls, StringComparison.Ordinal)
                ? wait.As(FindingKind.NewCertificate, fleet.Nodes.Keys)
                : wait;
        }

        foreach (Verdict finding in EngineFindings.Of(fleet, view))
        {
            yield return finding;
        }

        if (rollout.Rollback is { } rollback)
        {
            // An alert consists of the headline and the remedy, so the cause is part of the remedy.
            Message remedy = Message.Join(" ", Words.Sentence(rollback.Cause), Remedy(fleet));
            yield return new Verdict(
                VerdictLevel.NeedsYou,
                Message.Of("rolled_back", $"Rolled back {rollback.Change:change}"),
                rollback.TimeUnixMs,
                Message.Of("links_restored", $"If the change replaced links, apps that updated during the rollout must update again."),
                remedy
            );
        }

        if (fleet.RestartDrains.Where(fleet.IsDrainedForRestart).ToList() is { Count: > 0 } drained)
        {
            Message headline = Message.Of(
                "draining_for_restart",
                $"Draining {Message.List(drained):servers} for a restart of the VPN engine"
            );
            (long since, string longest) = drained.Min(server => (view.StartOf(ObservedWaits.RestartDrain(server)), server));
            Message remedy = Message.Of("drain_stuck", $"Run 'systemctl restart nexaloak' on {longest:server}, which ends its drain.");
            yield return new Wait(headline, since, "", DrainMs, remedy).At(view.NowUnixMs);
        }
    }

    /// <summary>How far the active rollout is.</summary>
    public static Message Progress(FleetData fleet)
    {
        VpnRollout rollout = fleet.VpnRollout;
        List<string> open = [.. rollout.Steps.Where(step => step.Value.IsOpen).Select(step => step.Key)];
        List<string> lost =
        [
            .. from step in rollout.Steps
            where step.Value.ServedBefore && rollout.RunsCandidate(step.Key) && fleet.FindServer(step.Key) is { IsDisconnected: true }
            select step.Key,
        ];
        int passed = rollout.Steps.Values.Count(step => step.Phase is VpnStepPhase.Passed);
        int total = VpnRevisions.Participants(fleet, rollout.Engine).Union(rollout.Steps.Keys).Count();
        string queued = VpnRevisions.DescribeQueued(fleet);
        return Message.Join(
            " ",
            Message.Of("rollout_progress", $"{passed:passed} of {total:total} servers have passed the checks."),
            open.Count == 0 ? "" : Message.Of("updating_servers", $"Updating {Message.List(open):servers}."),
            lost.Count == 0
                ? ""
                : Message.Of("rollout_awaits", $"The change is rolled back unless contact with {Message.List(lost):servers} returns soon."),
            queued.Length == 0 ? "" : Message.Of("next_change", $"Next: {queued:change}.")
        );
    }

    /// <summary>What an operator can do about the last rollback.</summary>
    public static Message Remedy(FleetData fleet) =>
        Message.Join(
            " ",
            Message.Of("correct_change", $"Correct the change, or dismiss this with {Advised.CancelRollout():cancel}."),
            fleet.VpnRollout.IsActive || VpnRevisions.CandidateInputs(fleet).Length == 0
                ? ""
                : Message.Of("force_rollout", $"If the change is not at fault, run {Advised.ForceRollout():force}.")
        );
}
