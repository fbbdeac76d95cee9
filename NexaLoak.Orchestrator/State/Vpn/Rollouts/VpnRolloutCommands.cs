using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;

/// <summary>Commands about the rollout of a revision.</summary>
internal static class VpnRolloutCommands
{
    private const string Outdated = "The rollout has moved on.";

    /// <summary>The leader advances the rollout.</summary>
    public static Transition Step(FleetData fleet, StepVpnRollout step, CommandOrigin origin)
    {
        VpnRollout rollout = fleet.VpnRollout;
        if (!FleetRules.IsText(step.Cause) || !FleetRules.IsText(step.Engine) || !step.Servers.All(fleet.Nodes.ContainsKey))
        {
            return Transition.Invalid(fleet, "A text is too long or not on one line, or a server is not registered.");
        }

        if (step.Number != rollout.Number || rollout.IsActive == (step.Action is VpnRolloutAction.Begin))
        {
            return Transition.Refused(fleet, Outdated);
        }

        long now = origin.TimeUnixMs;
        bool hasFailed = rollout.Steps.Values.Any(one => one.Phase is VpnStepPhase.Failed);
        FleetData? next = step.Action switch
        {
            VpnRolloutAction.Begin when step.Engine.Length > 0 && step.Engine == fleet.Engine.Requested => Begin(
                VpnRevisions.Discard(fleet),
                step.Engine,
                now
            ),
            VpnRolloutAction.Begin when VpnRevisions.HasQueued(fleet) == (step.Engine.Length == 0) => Begin(
                VpnRevisions.Dequeue(fleet),
                step.Engine,
                now
            ),
            VpnRolloutAction.Select when !hasFailed && !step.Servers.Any(rollout.Steps.ContainsKey) => step.Servers.Aggregate(
                fleet,
                (data, server) => Select(data, server, now)
            ),
            VpnRolloutAction.Skip when !hasFailed && step.Servers is [var server] && rollout.Steps.ContainsKey(server) => Skip(
                fleet,
                server,
                step.Cause,
                now
            ),
            VpnRolloutAction.Commit when !hasFailed && !rollout.Steps.Values.Any(one => one.IsOpen) => VpnRevisions.Commit(fleet, now),
            VpnRolloutAction.RollBack => VpnRevisions.RollBack(fleet, step.Cause, now),
            VpnRolloutAction.Postpone when !hasFailed && rollout.Engine.Length > 0 => VpnRevisions.Discard(fleet),
            _ => null,
        };
        return next is null ? Transition.Refused(fleet, Outdated) : Transition.Accepted(next);
    }

    /// <summary>A server moves its own step to the next phase.</summary>
    public static Transition Report(FleetData fleet, ReportVpnStep report, CommandOrigin origin)
    {
        if (!FleetRules.IsText(report.Cause) || report.Baseline.Count > VpnStep.MaxChecks || !report.Baseline.All(FleetRules.IsText))
        {
            return Transition.Invalid(fleet, "There are too many checks, or a text is too long or not on one line.");
        }

        if (
            report.Number != fleet.VpnRollout.Number
            || fleet.NodeByRaftId(origin.Proposer) is not { } node
            || !fleet.VpnRollout.Steps.TryGetValue(node.Name, out VpnStep? step)
        )
        {
            return Transition.Refused(fleet, Outdated);
        }

        VpnStep? next = (step.Phase, report.Phase) switch
        {
            (VpnStepPhase.Selected, VpnStepPhase.Testing) => step with { Baseline = report.Baseline.ToArray(), IsRepair = report.IsBroken },
            (VpnStepPhase.Testing, VpnStepPhase.Passed) => step with { Baseline = [], IsRepair = step.IsRepair && !report.IsBroken },
            (VpnStepPhase.Testing, VpnStepPhase.Failed or VpnStepPhase.Skipped) => step with { Baseline = [], Cause = report.Cause },
            _ => null,
        };
        return next is null
            ? Transition.Refused(fleet, Outdated)
            : Transition.Accepted(With(fleet, node.Name, next with { Phase = report.Phase, SinceUnixMs = origin.TimeUnixMs }));
    }

    /// <summary>An operator applies all pending changes at once, or discards them.</summary>
    public static Transition End(FleetData fleet, EndVpnRollout end, CommandOrigin origin)
    {
        string engine = VpnRevisions.QueuedEngine(fleet);
        if (end.IsForced && VpnRevisions.CandidateInputs(fleet).Length == 0 && !VpnRevisions.HasQueued(fleet) && engine.Length == 0)
        {
            return Transition.Refused(fleet, "No change is pending or was rolled back, so there is nothing to force.");
        }

        // A cancelled engine version would otherwise be rolled out again at once.
        FleetData next = end.IsForced
            ? VpnRevisions.Commit(VpnRevisions.Dequeue(VpnRevisions.Commit(fleet, origin.TimeUnixMs)), origin.TimeUnixMs)
            : VpnRevisions.Discard(VpnRevisions.Dequeue(VpnRevisions.RollBack(fleet, "", origin.TimeUnixMs)));
        if (engine.Length > 0)
        {
            FleetEngine rest = next.Engine with { Requested = "" };
            next = next with { Engine = end.IsForced ? EngineCommands.Switch(rest, engine, origin.TimeUnixMs) : rest };
        }

        return Transition.Accepted(next with { VpnRollout = next.VpnRollout with { Rollback = null } });
    }

    private static FleetData Begin(FleetData fleet, string engine, long nowUnixMs)
    {
        VpnRollout rollout = fleet.VpnRollout;
        return fleet with
        {
            VpnRollout = rollout with
            {
                Number = rollout.Number + 1,
                IsActive = true,
                SinceUnixMs = nowUnixMs,
                Engine = engine,
                IsRestored = false,
            },
        };
    }

    private static FleetData Select(FleetData fleet, string server, long nowUnixMs) =>
        With(
            fleet,
            server,
            new VpnStep(VpnStepPhase.Selected, nowUnixMs) { WasServing = fleet.Services.GetValueOrDefault(server) is not { IsDown: true } }
        );

    private static FleetData Skip(FleetData fleet, string server, string cause, long nowUnixMs) =>
        With(
            fleet,
            server,
            new VpnStep(fleet.VpnRollout.RunsCandidate(server) ? VpnStepPhase.Lost : VpnStepPhase.Skipped, nowUnixMs) { Cause = cause }
        );

    private static FleetData With(FleetData fleet, string server, VpnStep step) =>
        fleet with
        {
            VpnRollout = fleet.VpnRollout with { Steps = fleet.VpnRollout.Steps.SetItem(server, step) },
        };
}
