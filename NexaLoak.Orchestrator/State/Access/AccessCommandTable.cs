using static NexaLoak.Orchestrator.Fleet.CommandDefinition;
using Kind = NexaLoak.Orchestrator.Protos.Command.KindOneofCase;

namespace NexaLoak.Orchestrator.Fleet.Access;

/// <summary>This feature's rows of the <see cref="CommandTable"/>.</summary>
internal static class AccessCommandTable
{
    /// <summary>One row for each kind of command.</summary>
    public static CommandDefinition[] Rows =>
        [
            FromVoter(Kind.SaveToken, (fleet, command, origin) => AccessCommands.Save(fleet, command.SaveToken, origin)),
            FromVoter(Kind.RemoveToken, (fleet, command, _) => AccessCommands.Remove(fleet, command.RemoveToken)),
            FromVoter(Kind.SetDashboard, (fleet, command, _) => AccessCommands.SetDashboard(fleet, command.SetDashboard)),
            FromVoter(Kind.RecordRequest, (fleet, command, origin) => RequestCommands.Record(fleet, command.RecordRequest, origin)),
        ];
}
