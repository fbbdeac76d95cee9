using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Upgrades;

/// <summary>Commands by which the fleet comes to another version.</summary>
internal static class UpgradeCommands
{
    private const int HashDigits = 64;

    /// <summary>An operator begins a rollout, or takes another package: that of before is the way back.</summary>
    public static Transition Begin(FleetData fleet, BeginRollout begin, CommandOrigin origin, Rollout? replaced = null) =>
        begin.Hash.Length != HashDigits || !begin.Hash.All(char.IsAsciiHexDigitLower) || begin.Version.Length == 0
            || !FleetRules.IsText(begin.Version) || !FleetRules.IsText(begin.Architecture) || !FleetRules.IsText(begin.Author)
            ? Transition.Invalid(fleet, "The package's hash, version, architecture or author is malformed.")
            : Transition.Accepted(fleet with
            {
                Rollout = new Rollout
                {
                    Hash = begin.Hash,
                    Version = begin.Version,
                    Architecture = begin.Architecture,
                    Author = begin.Author,
                    BegunUnixMs = origin.TimeUnixMs,
                    Replaced = replaced,
                },
            });

    /// <summary>Like <see cref="Begin"/>, but records the turn that is in progress, so that every leader waits for it.</summary>
    public static Transition Replace(FleetData fleet, BeginRollout begin, CommandOrigin origin) =>
        Begin(fleet, begin, origin,
            fleet.Rollout is { State: RolloutState.Running, Current.Length: > 0 } ? fleet.Rollout : fleet.Rollout?.Replaced);

    /// <summary>The command that starts an upgrade in this fleet.</summary>
    public static Command ToCommand(FleetData fleet, BeginRollout begin) =>
        CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ReplaceRollout)
            ? new() { ReplaceRollout = begin }
            : new() { BeginRollout = begin };

    /// <summary>The leader tells what is next.</summary>
    public static Transition Step(FleetData fleet, StepRollout step, CommandOrigin origin) => (fleet.Rollout, step.StepCase) switch
    {
        (not { State: RolloutState.Running }, _) => Transition.Refused(fleet, "No rollout is under way."),
        ({ } rollout, StepRollout.StepOneofCase.Next) when fleet.Nodes.ContainsKey(step.Next) =>
            Transition.Accepted(
                fleet with { Rollout = rollout with { Current = step.Next, CurrentUnixMs = origin.TimeUnixMs, Replaced = null } }),
        ({ } rollout, StepRollout.StepOneofCase.Failure) when step.Failure.Length > 0 && FleetRules.IsText(step.Failure) => Transition.Accepted(Stop(fleet, rollout, step.Failure)),
        ({ } rollout, StepRollout.StepOneofCase.Done) => Transition.Accepted(fleet with { Rollout = rollout with { State = RolloutState.Installed, Current = "" } }),
        _ => Transition.Refused(fleet, "The step names no registered server, or no reason."),
    };

    /// <summary>A server could not install the package: no other tries.</summary>
    public static Transition Report(FleetData fleet, ReportInstall report, CommandOrigin origin) =>
        fleet.Rollout is { State: RolloutState.Running } rollout && rollout.Hash == report.Hash && fleet.NodeByRaftId(origin.Proposer) is { } node && rollout.Current == node.Name
            && report.Error.Length > 0 && FleetRules.IsText(report.Error)
            ? Transition.Accepted(Stop(fleet, rollout, report.Error))
            : Transition.Refused(fleet, "It is not this server's turn to install that package.");

    /// <summary>An operator ends the rollout.</summary>
    public static Transition End(FleetData fleet) => fleet.Rollout is null
        ? Transition.Refused(fleet, "No upgrade is under way.")
        : Transition.Accepted(fleet with { Rollout = null });

    private static FleetData Stop(FleetData fleet, Rollout rollout, string why) => fleet with { Rollout = rollout with { State = RolloutState.Stopped, Failure = why } };
}
