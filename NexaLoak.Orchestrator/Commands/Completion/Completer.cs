using System.CommandLine;
using System.CommandLine.Completions;
using NexaLoak.Orchestrator.Commands.Help;

namespace NexaLoak.Orchestrator.Commands.Completion;

/// <summary>Completes commands, options, values and names. Without a candidate, the scripts complete file names.</summary>
internal static class Completer
{
    /// <summary>The first argument by which the scripts ask for candidates. Installed scripts depend on it.</summary>
    public const string Request = "__complete";

    /// <summary>The candidates for the last word, each followed by a tab and its description if it has one.</summary>
    /// <param name="root">The root command.</param>
    /// <param name="words">The words after <c>nexaloak</c>, up to the cursor. The last one may be empty.</param>
    /// <param name="listNames">As <see cref="FleetNames.ListAsync"/>.</param>
    public static async Task<IEnumerable<string>> CompleteAsync(
        Command root,
        string[] words,
        Func<string, string, ParseResult, Task<IEnumerable<string>>> listNames
    )
    {
        // Bash splits --option=value into three words, and the other shells do not.
        string current = words is [.., var last and not "="] ? last : "";
        string[] before = [.. (words is [.., "="] ? words : words.SkipLast(1)).Where(word => word != "=")];
        (Command command, int position, Option? pending) = Walk(root, before is [HelpCommand.Name, .. var topic] ? topic : before);
        string? kind = pending is null && !current.StartsWith('-') ? ArgumentAt(command, position)?.Name : null;
        IEnumerable<string> names = kind is "USER" or "SERVER" ? await listNames(kind, current, TypedArguments.Parse(root, before)) : [];

        // Bash inserts a candidate without quotes, and customers may choose their own names.
        return Candidates(command, position, pending, current)
            .Concat(names.Where(name => name.All(sign => char.IsLetterOrDigit(sign) || sign is '-' or '_' or '.' or '@' or '+')))
            .Where(candidate => candidate.StartsWith(current, StringComparison.Ordinal));
    }

    private static Argument? ArgumentAt(Command command, int position) =>
        command.Arguments.ElementAtOrDefault(position) ?? command.Arguments.LastOrDefault(one => one.Arity.MaximumNumberOfValues > 1);

    private static IEnumerable<string> Candidates(Command command, int position, Option? pending, string current)
    {
        if (pending is not null)
        {
            return ValuesOf(pending);
        }

        if (current.Split('=') is [var name, _] && FindOption(command, name) is { } assigned)
        {
            return ValuesOf(assigned).Select(value => $"{name}={value}");
        }

        Argument? argument = ArgumentAt(command, position);
        Command[] subcommands = position == 0 ? [.. command.VisibleSubcommands()] : [];
        return current.StartsWith('-') || (argument is null && subcommands.Length == 0)
            ? command.VisibleOptions().Select(Describe)
            : subcommands.Select(Describe).Concat(argument is null ? [] : ValuesOf(argument));
    }

    // The command so far, the number of its positional values, and the option that waits for a value.
    private static (Command Command, int Position, Option? Pending) Walk(Command command, string[] words)
    {
        int position = 0;
        Option? pending = null;
        foreach (string word in words)
        {
            if (pending is not null)
            {
                pending = null;
            }
            else if (FindOption(command, word.Split('=')[0]) is { } option)
            {
                pending = option.TakesValue() && !word.Contains('=', StringComparison.Ordinal) ? option : null;
            }
            else if (position == 0 && command.Find(word) is { } subcommand)
            {
                command = subcommand;
            }
            else
            {
                position++;
            }
        }

        return (command, position, pending);
    }

    private static Option? FindOption(Command command, string name) =>
        command.VisibleOptions().FirstOrDefault(option => option.Spellings().Contains(name));

    private static IEnumerable<string> ValuesOf(Symbol symbol) => symbol.GetCompletions(CompletionContext.Empty).Select(item => item.Label);

    private static string Describe(Symbol symbol) => $"{symbol.Name}\t{symbol.Summary()}";
}
