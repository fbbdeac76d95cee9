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
        ("Users and VPN", ["users", "announce", "branding", "webhooks", "vpn", "certificate"]),
        ("Servers", ["join-token", "join", "admit", "drain", "undrain", "remove", "upgrade"]),
        ("Provisioning and autoscaling", ["clouds", "provision", "replace", "scale"]),
        ("Networking and censorship", ["dns", "address", "countries", "ban", "probe", "containment", "relay", "entry", "edge", "mesh"]),
        ("Monitoring and troubleshooting", ["doctor", "logs", "traffic", "speed", "alerts"]),
        ("Security", ["secrets", "tokens", "audit"]),
        ("Backup and recovery", ["snapshot", "confirm", "takeover", "recover", "rejoin"]),
        ("Manual setup and testing", ["init", "install", "serve", "emulate"]),
        ("Help", ["help", "completion"]),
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
