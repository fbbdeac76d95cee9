using System.CommandLine;

namespace NexaLoak.Orchestrator.Commands.Help;

/// <summary>The groups in which the root help and the CLI reference list the top-level commands.</summary>
internal static class CommandGroups
{
    /// <summary>The title for commands that no group names. A test keeps it unused.</summary>
    public const string Ungrouped = "Ungrouped";

    private static readonly (string Title, string[] Names)[] Groups =
    [
        ("Getting started", ["up", "demo", "status", "dashboard"]),
        ("Users and VPN", ["users", "announcements", "vpn"]),
        ("Servers", ["servers", "clouds", "upgrade", "node"]),
        ("Networking and censorship", ["dns", "bans", "mesh"]),
        ("Monitoring and backups", ["doctor", "alerts", "backup"]),
        ("Settings", ["admin", "secrets", "completion"]),
    ];

    /// <summary>The groups that have commands, in order.</summary>
    public static IEnumerable<(string Title, Command[] Commands)> Of(Command root)
    {
        string[] rest = [.. root.VisibleSubcommands().Select(command => command.Name).Except(Groups.SelectMany(group => group.Names))];
        return Groups
            .Append((Title: Ungrouped, Names: rest))
            .Select(group => (group.Title, Commands: group.Names.Select(name => root.Find(name)).OfType<Command>().ToArray()))
            .Where(group => group.Commands.Length > 0);
    }
}
