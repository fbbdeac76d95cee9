using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>The rows of the <see cref="CommandTable"/> for imports.</summary>
internal static class ImportCommandTable
{
    /// <summary>One row for each kind of command.</summary>
    public static CommandDefinition[] Rows =>
        [
            CommandDefinition.FromVoter(Command.KindOneofCase.ImportUsers, (fleet, command, origin) =>
                UserImports.Import(fleet, command.ImportUsers, origin)
            ),
            CommandDefinition.FromVoter(Command.KindOneofCase.ImportUsersWithLinkSettings, (fleet, command, origin) =>
                UserImports.Import(fleet, command.ImportUsersWithLinkSettings, origin)
            ),
        ];
}
