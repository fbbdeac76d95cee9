using static NexaLoak.Orchestrator.Fleet.CommandDefinition;
using Kind = NexaLoak.Orchestrator.Protos.Command.KindOneofCase;

namespace NexaLoak.Orchestrator.Fleet.Countries;

/// <summary>This feature's rows of the <see cref="CommandTable"/>.</summary>
internal static class PoolCommandTable
{
    /// <summary>One row for each kind of command.</summary>
    public static CommandDefinition[] Rows =>
        [
            FromVoter(Kind.SavePool, (fleet, command, _) => PoolCommands.Save(fleet, command.SavePool)),
            FromVoter(Kind.PatchPool, (fleet, command, _) => PoolCommands.Save(fleet, Patches.Expand(fleet, command.PatchPool))),
            FromVoter(Kind.RemovePool, (fleet, command, _) => PoolCommands.Remove(fleet, command.RemovePool)),
            FromVoter(Kind.AssignServer, (fleet, command, origin) => PoolCommands.Assign(fleet, command.AssignServer, origin)),
        ];
}
