using System.CommandLine;
using NexaLoak.Orchestrator.Configuration;

namespace NexaLoak.Orchestrator.Commands.Help;

/// <summary>Finds what the operator probably meant by an unknown command or option.</summary>
internal static class Suggestions
{
    private const int MinPrefixLength = 3;

    // The first meaning that exists below the current command wins. An empty one is that command itself.
    private static readonly (string[] Words, string[] Meanings)[] Synonyms =
    [
        (["rm", "del", "delete", "remove", "destroy", "withdraw"], ["remove", "delete", "servers remove"]),
        (["ls", "list"], ["list", "show", "status", ""]),
        (["show", "get", "info", "status"], ["show", "inspect", "status", "list", ""]),
        (["add", "create", "new", "send", "now"], ["add", "set", "save", "up"]),
        (["update", "edit", "set", "change", "modify"], ["edit", "set", "use", "upgrade"]),
        (["rotate"], ["rotate-links", "set", "key rotate", "secrets set"]),
        (["revoke"], ["rotate-links", "remove"]),
        (["enable", "on", "unblock", "unban", "resume"], ["enable", "start", "undrain", "clear"]),
        (["disable", "off", "stop", "suspend", "pause"], ["disable", "stop", "drain"]),
        (["block"], ["disable", "set"]),
        (["renew", "prolong", "topup"], ["extend"]),
        (["incidents", "events"], ["history", "alerts history"]),
        (["silence", "snooze"], ["mute"]),
        (["reboot", "reload"], ["restart", "vpn restart"]),
        (["maintenance", "cordon"], ["drain"]),
        (["user", "client", "clients", "subscription"], ["users"]),
        (["link", "links", "qr", "url", "subscription"], ["show", "users show"]),
        (["search", "find", "online", "top", "expiring", "expired"], ["list"]),
        (["quota", "limit"], ["edit", "users edit"]),
        (["nodes"], ["servers"]),
        (["health"], ["status"]),
        (["setup", "deploy", "start"], ["up"]),
        (["config", "xray", "v2ray"], ["vpn", "show"]),
        (["domain", "domains"], ["dns"]),
        (["tls", "ssl"], ["certificate", "dns certificate"]),
        (["check", "troubleshoot", "diagnose"], ["doctor"]),
        (["stats", "usage", "traffic"], ["usage", "traffic", "servers traffic"]),
        (["rollback"], ["upgrade"]),
        (["autoscale", "autoscaling"], ["clouds"]),
        (["peer", "peers"], ["guests", "mesh guests"]),
        (["ui", "web", "panel", "login"], ["dashboard"]),
    ];

    // Guesses whose meaning is not below the current command.
    private static readonly Dictionary<string, string> Elsewhere = new()
    {
        ["nexaloak version"] = "nexaloak --version",
        ["nexaloak servers add"] = "nexaloak up",
        ["nexaloak servers create"] = "nexaloak servers provision",
        ["nexaloak servers join"] = "nexaloak node join",
        ["nexaloak node list"] = "nexaloak servers list",
    };

    // Other tools' names for options. The first one that a command has is meant.
    private static readonly string[] TimeOptions =
    [
        "expires",
        "hours",
        "every-hours",
        "days",
        "minutes",
        "until",
        "expiry",
        "duration",
        "for",
    ];
    private static readonly string[] SizeOptions = ["quota", "traffic", "limit", "data", "data-limit", "gb"];
    private static readonly string[][] OptionSynonyms =
    [
        TimeOptions,
        SizeOptions,
        ["note", "reason", "comment", "description"],
        ["devices", "ip-limit", "max-devices"],
        ["scope", "read-only", "readonly", "role", "permissions"],
        ["state", "status", "expired", "disabled", "active"],
        ["search", "filter", "grep", "user", "name"],
    ];

    /// <summary>The full name of the command that a word below <paramref name="parent"/> resembles; <c>null</c> for none.</summary>
    public static string? ForCommand(Command parent, string word)
    {
        if (Elsewhere.TryGetValue($"{parent.FullName()} {word}", out string? other))
        {
            return other;
        }

        return (
            Synonym(parent, word) ?? Similar(parent.VisibleSubcommands()) ?? Similar(parent is RootCommand ? parent.Descendants() : [])
        )?.FullName();

        Command? Similar(IEnumerable<Command> commands) =>
            Closest(word, commands.Select(command => command.Name)) is { } name ? commands.First(command => command.Name == name) : null;
    }

    /// <summary>A wider search, for a word that cannot be a value: its parts, as in <c>reset-traffic</c>, and the other nouns.</summary>
    public static string? ForUnknownCommand(Command root, Command parent, string word)
    {
        string[] parts = word.ToLowerInvariant().Split('-', '_');
        return ForCommand(parent, word) ?? parts.Select(Find).FirstOrDefault(command => command is not null)?.FullName();

        Command? Find(string part) =>
            parent.VisibleSubcommands().FirstOrDefault(command => command.Name == part)
            ?? Synonym(parent, part)
            ?? Only(parent, part)
            ?? Only(root, part);

        static Command? Only(Command below, string name) =>
            below.Descendants().Where(command => command.Name == name).ToArray() is [var only] ? only : null;
    }

    /// <summary>The option of the command that a word resembles; <c>null</c> for none.</summary>
    public static string? ForOption(Command command, string word)
    {
        string typed = word.Split('=')[0].TrimStart('-');
        string[] synonyms = OptionSynonyms.FirstOrDefault(group => group.Contains(typed), []);
        return FirstOf(command, [.. synonyms, Closest(typed, OptionsOf(command))]);
    }

    /// <summary>What does the job of an option that the command lacks: another verb of its noun, or the shell.</summary>
    public static string? InsteadOfOption(Command command, string word)
    {
        Command? editor = command.Parents.OfType<Command>().FirstOrDefault()?.Resolve(["edit"]);
        bool isListing = command.Name is "logs" or "audit" or "history" or "list" or "status" or "traffic";
        return word.Split('=')[0].TrimStart('-') switch
        {
            "tail" or "n" or "lines" or "last" or "limit" when isListing => $"{command.FullName()} … | tail",
            "search" or "filter" or "grep" or "user" or "server" or "since" when isListing => $"{command.FullName()} … | grep TEXT",
            "check" or "status" or "list" or "show" => Synonym(command, "show") is { } view && view != command ? view.FullName() : null,
            "follow" or "f" or "watch" when isListing => $"watch {command.FullName()} …",
            _ => command.Name is "enable" or "disable" && editor is not null && ForOption(editor, word) is { } option
                ? $"{editor.FullName()} {option}"
                : null,
        };
    }

    /// <summary>The option that a value such as 2h or 50GB was typed without; <c>null</c> for none.</summary>
    public static string? ForValue(Command command, string word) =>
        word is [>= '0' and <= '9', ..]
            ? word.TrimStart([.. "0123456789."]).ToLowerInvariant() switch
            {
                "m" or "min" or "h" or "d" or "w" => FirstOf(command, TimeOptions),
                "mb" or "g" or "gb" or "gib" or "tb" => FirstOf(command, SizeOptions),
                _ => null,
            }
            : null;

    private static Command? Synonym(Command parent, string word) =>
        Synonyms
            .Where(entry => entry.Words.Contains(word, StringComparer.OrdinalIgnoreCase))
            .SelectMany(entry => entry.Meanings)
            .Select(meaning => parent.Resolve(meaning.Split(' ', StringSplitOptions.RemoveEmptyEntries)))
            .FirstOrDefault(command => command is { Hidden: false } && (command != parent || parent.Action is not null));

    private static string? FirstOf(Command command, IEnumerable<string?> options) =>
        options.Intersect(OptionsOf(command)).FirstOrDefault() is { } name ? $"--{name}" : null;

    private static IEnumerable<string> OptionsOf(Command command) =>
        from option in command.VisibleOptions()
        where option.Name.StartsWith("--", StringComparison.Ordinal)
        select option.Name[2..];

    private static string? Closest(string typed, IEnumerable<string> names)
    {
        string word = typed.ToLowerInvariant();
        string[] all = [.. names];
        return Spelling.Closest(word, all)
            ?? all.FirstOrDefault(name => word.Length >= MinPrefixLength && name.StartsWith(word, StringComparison.Ordinal));
    }
}
