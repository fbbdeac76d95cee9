using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;

namespace NexaLoak.Orchestrator.Commands;

/// <summary>The commands' earlier names. Each is a hidden alias that shares its arguments, options and action with the command.</summary>
internal static class ReleasedSpellings
{
    /// <summary>The earlier and the current name. An alias has the command's subcommands too, and precedes aliases below it.</summary>
    public static readonly (string Released, string Current)[] Commands =
    [
        ("address", "servers address"),
        ("admit", "servers admit"),
        ("audit", "admin audit"),
        ("ban", "bans"),
        ("ban probe", "bans probes add"),
        ("branding", "admin branding"),
        ("certificate", "dns certificate"),
        ("certificate get", "dns certificate enable"),
        ("certificate stop", "dns certificate disable"),
        ("confirm", "servers confirm"),
        ("containment", "bans containment"),
        ("countries", "dns countries"),
        ("dns retire", "dns remove"),
        ("drain", "servers drain"),
        ("edge", "node edge"),
        ("emulate", "demo emulate"),
        ("entry", "servers entry"),
        ("entry off", "servers entry disable"),
        ("entry on", "servers entry enable"),
        ("init", "node init"),
        ("install", "node install"),
        ("join", "node join"),
        ("join-token", "servers join-token"),
        ("logs", "servers logs"),
        ("mesh off", "mesh disable"),
        ("mesh on", "mesh enable"),
        ("probe", "bans probes run"),
        ("provision", "servers provision"),
        ("recover", "node recover"),
        ("rejoin", "servers rejoin"),
        ("relay", "servers relays"),
        ("relay serve", "servers relays enable"),
        ("relay stop", "servers relays disable"),
        ("remove", "servers remove"),
        ("replace", "servers replace"),
        ("scale", "servers scale"),
        ("serve", "node serve"),
        ("snapshot", "backup"),
        ("speed", "servers speed-test"),
        ("takeover", "node takeover"),
        ("tokens", "admin tokens"),
        ("traffic", "servers traffic"),
        ("undrain", "servers undrain"),
        ("users bulk renew", "users bulk rotate-links"),
        ("users renew", "users rotate-links"),
        ("webhooks", "admin webhooks"),
    ];

    /// <summary>Earlier forms in which an argument or an option chose the action. Their commands define them.</summary>
    public static readonly (string Released, string Current)[] Forms =
    [
        ("announce", "announcements list"),
        ("announce TEXT", "announcements add TEXT"),
        ("announce --withdraw N", "announcements remove N"),
        ("ban observers FILE", "bans observers set FILE"),
        ("ban probe NAME --revoke", "bans probes remove NAME"),
        ("clouds FILE", "clouds set FILE"),
        ("snapshot schedule", "backup schedule --every-hours 24 --keep 14 --upload none"),
        ("users edit NAME --disable", "users disable NAME"),
        ("users edit NAME --enable", "users enable NAME"),
        ("vpn engine VERSION", "vpn engine use VERSION"),
    ];

    /// <summary>An option's earlier names: all its long aliases.</summary>
    public static string[] Of(Option option) => [.. option.Aliases.Where(alias => alias.StartsWith("--", StringComparison.Ordinal))];

    public static void AddTo(Command root)
    {
        foreach ((string released, string current) in Commands)
        {
            string[] words = released.Split(' ');
            Command alias = Copy(root.Resolve(current.Split(' '))!, words[^1]);
            alias.Hidden = true;
            root.Resolve(words[..^1])!.Add(alias);
        }
    }

    private static Command Copy(Command command, string name)
    {
        var copy = new Command(name, command.Description) { Action = command.Action, Hidden = command.Hidden };
        copy.Validators.AddRange(command.Validators);
        Array.ForEach([.. command.Arguments], copy.Arguments.Add);
        Array.ForEach([.. command.Options], copy.Options.Add);
        Array.ForEach([.. command.Subcommands], subcommand => copy.Add(Copy(subcommand, subcommand.Name)));
        return copy.WithExamples([.. HelpExamples.Of(command)]);
    }
}
