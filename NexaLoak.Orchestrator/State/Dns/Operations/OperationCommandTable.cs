using static NexaLoak.Orchestrator.Fleet.CommandDefinition;
using Kind = NexaLoak.Orchestrator.Protos.Command.KindOneofCase;

namespace NexaLoak.Orchestrator.Fleet.Dns.Operations;

/// <summary>This feature's rows of the <see cref="CommandTable"/>.</summary>
internal static class OperationCommandTable
{
    /// <summary>One row for each kind of command.</summary>
    public static CommandDefinition[] Rows =>
        [
            FromLeader(Kind.BeginOperation, (fleet, command, origin) => OperationCommands.Begin(fleet, command.BeginOperation, origin)),
            FromLeader(Kind.CompleteOperation, (fleet, command, origin) =>
                OperationCommands.Complete(fleet, command.CompleteOperation, origin)
            ),
        ];
}
