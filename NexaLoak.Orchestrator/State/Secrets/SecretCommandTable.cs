using static NexaLoak.Orchestrator.Fleet.CommandDefinition;
using Kind = NexaLoak.Orchestrator.Protos.Command.KindOneofCase;

namespace NexaLoak.Orchestrator.Fleet.Secrets;

/// <summary>This feature's rows of the <see cref="CommandTable"/>.</summary>
internal static class SecretCommandTable
{
    /// <summary>One row for each kind of command.</summary>
    public static CommandDefinition[] Rows =>
        [
            FromVoter(Kind.SetSecret, (fleet, command, origin) => SecretCommands.Set(fleet, command.SetSecret, origin)),
            FromLeader(Kind.ReplaceStateKey, (fleet, command, _) => SecretCommands.ReplaceKey(fleet, command.ReplaceStateKey)),
        ];
}
