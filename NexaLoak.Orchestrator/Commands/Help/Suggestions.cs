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
        (["reset-traffic", "reset-usage"], ["reset"]),
        (["user", "client", "clients", "subscription"], ["users"]),
        (["link", "links", "qr", "url", "subscription"], ["show", "users show"]),
        (["search", "find", "online"], ["list"]),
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
        ["nexaloak servers restart"] = "nexaloak vpn restart",
        ["nexaloak node list"] = "nexaloak servers list",
        ["nexaloak node logs"] = "nexaloak servers logs",
    };

    /// <summary>The full name of the command that a word below <paramref name="parent"/> resembles; <c>null</c> for none.</summary>
    public static string? ForCommand(Command parent, string word)
    {
        if (Elsewhere.TryGetValue($"{parent.FullName()} {word}", out string? other))
        {
            return other;
        }

        Command? synonym = Synonyms
            .Where(entry => entry.Words.Contains(word, StringComparer.OrdinalIgnoreCase))
            .SelectMany(entry => entry.Meanings)
            .Select(meaning => parent.Resolve(meaning.Split(' ', StringSplitOptions.RemoveEmptyEntries)))
            .FirstOrDefault(command => command is { Hidden: false } && (command != parent || parent.Action is not null));
        return (synonym ?? Similar(parent.VisibleSubcommands()) ?? Similar(parent is RootCommand ? parent.Descendants() : []))?.FullName();

        Command? Similar(IEnumerable<Command> commands) =>
            Closest(word, commands.Select(command => command.Name)) is { } name ? commands.First(command => command.Name == name) : null;
    }

    /// <summary>The option of the command that a word resembles; <c>null</c> for none.</summary>
    public static string? ForOption(Command command, string word)
    {
        IEnumerable<string> names = command
            .VisibleOptions()
            .Select(option => option.Name)
            .Where(name => name.StartsWith("--", StringComparison.Ordinal));
        string typed = word.Split('=')[0].TrimStart('-');
        string meant = typed switch
        {
            "days" or "until" or "expiry" or "duration" => "expires",
            "traffic" or "limit" or "data" or "data-limit" => "quota",
            _ => typed,
        };
        string[] known = [.. names.Select(name => name[2..])];
        return Closest(known.Contains(meant) ? meant : typed, known) is { } closest ? $"--{closest}" : null;
    }

    private static string? Closest(string typed, IEnumerable<string> names)
    {
        string word = typed.ToLowerInvariant();
        string[] all = [.. names];
        return Spelling.Closest(word, all)
            ?? all.FirstOrDefault(name => word.Length >= MinPrefixLength && name.StartsWith(word, StringComparison.Ordinal));
    }
}
