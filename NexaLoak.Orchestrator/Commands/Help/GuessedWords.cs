using System.CommandLine;
using System.CommandLine.Parsing;

namespace NexaLoak.Orchestrator.Commands.Help;

/// <summary>Finds a guessed subcommand, such as <c>list</c>, that would become an announcement, a name or a file.</summary>
internal static class GuessedWords
{
    private static readonly string[] Verbs =
    [
        "list",
        "ls",
        "show",
        "get",
        "status",
        "help",
        "?",
        "add",
        "create",
        "send",
        "remove",
        "rm",
        "delete",
        "clear",
        "withdraw",
    ];

    // The commands that create something from an argument.
    private static readonly string[] Creators = ["add", "announce", "export", "key", "probe", "rename", "save", "send", "set"];

    /// <summary>The word that is probably such a guess; <c>null</c> for none.</summary>
    public static Token? In(CommandResult result)
    {
        Command command = result.Command;
        Argument? created = Creators.Contains(command.Name) ? command.Arguments.ElementAtOrDefault(command.Name == "rename" ? 1 : 0) : null;

        // A sentence may begin with "Show", and "ls" is also a country.
        return
            created is { Name: not "COUNTRY" }
            && result.GetResult(created)?.Tokens is [var first, ..] words
            && Verbs.Contains(first.Value.Trim(), words.Count == 1 ? StringComparer.OrdinalIgnoreCase : StringComparer.Ordinal)
            ? first
            : null;
    }
}
