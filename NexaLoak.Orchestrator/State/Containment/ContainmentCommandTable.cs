using static NexaLoak.Orchestrator.Fleet.CommandDefinition;
using Kind = NexaLoak.Orchestrator.Protos.Command.KindOneofCase;

namespace NexaLoak.Orchestrator.Fleet.Containment;

/// <summary>This feature's rows of the <see cref="CommandTable"/>.</summary>
internal static class ContainmentCommandTable
{
    /// <summary>One row for each kind of command.</summary>
    public static CommandDefinition[] Rows =>
        [
            FromVoter(Kind.SetContainment, (fleet, command, _) => ContainmentCommands.Set(fleet, command.SetContainment)),
            FromLeader(Kind.ReviseContainment, (fleet, command, _) => ContainmentCommands.Revise(fleet, command.ReviseContainment)),
            FromVoter(Kind.RuleOnUser, (fleet, command, origin) => ContainmentCommands.Rule(fleet, command.RuleOnUser, origin)),
        ];
}
