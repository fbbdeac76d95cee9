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
        (["rm", "del", "delete", "remove", "revoke", "destroy"], ["remove", "delete"]),
        (["ls", "list"], ["list", "status", ""]),
        (["show", "get", "info", "status"], ["show", "inspect", "status", "list", ""]),
        (["add", "create", "new"], ["add", "set", "save", "up"]),
        (["update", "edit", "set", "change", "modify"], ["edit", "set", "upgrade"]),
        (["rotate"], ["renew", "set", "key rotate", "secrets set"]),
        (["enable"], ["on", "start", "edit"]),
        (["disable"], ["off", "stop", "edit"]),
        (["user", "client", "clients", "subscription"], ["users"]),
        (["quota", "limit"], ["edit", "users edit"]),
        (["backup", "backups"], ["snapshot", "save"]),
        (["restore"], ["snapshot restore"]),
        (["server", "servers", "node", "nodes", "health"], ["status"]),
        (["setup", "deploy", "start"], ["up"]),
        (["config", "xray", "v2ray"], ["vpn"]),
        (["tls", "ssl"], ["certificate"]),
        (["check", "troubleshoot", "diagnose"], ["doctor"]),
        (["stats", "usage"], ["traffic"]),
        (["rollback"], ["upgrade"]),
        (["autoscale", "autoscaling"], ["clouds"]),
        (["peer", "peers"], ["guests", "mesh guests"]),
        (["ui", "web", "panel"], ["dashboard"]),
    ];

    /// <summary>The full name of the command that a word below <paramref name="parent"/> resembles; <c>null</c> for none.</summary>
    public static string? ForCommand(Command parent, string word)
    {
        if (parent is RootCommand && word == "version")
        {
            return "nexaloak --version";
        }

        Command? synonym = Synonyms
            .Where(entry => entry.Words.Contains(word, StringComparer.OrdinalIgnoreCase))
            .SelectMany(entry => entry.Meanings)
            .Select(meaning => Resolve(parent, meaning))
            .FirstOrDefault(command => command is not null && (command != parent || parent.Action is not null));
        string? similar = Closest(word, parent.VisibleSubcommands().Select(command => command.Name));
        return synonym?.FullName() ?? (similar is null ? null : $"{parent.FullName()} {similar}");
    }

    /// <summary>The option of the command that a word resembles; <c>null</c> for none.</summary>
    public static string? ForOption(Command command, string word)
    {
        IEnumerable<string> names = command
            .VisibleOptions()
            .SelectMany(option => option.Spellings())
            .Where(name => name.StartsWith("--", StringComparison.Ordinal));
        return Closest(word.Split('=')[0].TrimStart('-'), names.Select(name => name[2..])) is { } closest ? $"--{closest}" : null;
    }

    private static Command? Resolve(Command parent, string path) =>
        path.Split(' ', StringSplitOptions.RemoveEmptyEntries).Aggregate<string, Command?>(parent, (command, name) => command?.Find(name));

    private static string? Closest(string typed, IEnumerable<string> names)
    {
        string word = typed.ToLowerInvariant();
        string[] all = [.. names];
        return Spelling.Closest(word, all)
            ?? all.FirstOrDefault(name => word.Length >= MinPrefixLength && name.StartsWith(word, StringComparison.Ordinal));
    }
}
