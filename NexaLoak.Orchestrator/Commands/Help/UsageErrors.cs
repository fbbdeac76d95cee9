using System.CommandLine;
using System.CommandLine.Parsing;
using NexaLoak.Orchestrator.Api.Access;

namespace NexaLoak.Orchestrator.Commands.Help;

/// <summary>Explains what is wrong with a command line.</summary>
internal static class UsageErrors
{
    /// <summary>One line with the mistake and its remedy; <c>null</c> if the command can run.</summary>
    public static string? Find(ParseResult parsed)
    {
        Command command = parsed.CommandResult.Command;
        string? problem = parsed.Action is HelpPage ? UnknownHelpTopic(parsed) : Problem(parsed);
        return problem is null ? null : $"{problem} See '{command.FullName()} --help'.";
    }

    private static string? UnknownHelpTopic(ParseResult parsed) =>
        parsed.CommandResult.Command is { Subcommands.Count: > 0 } command && parsed.UnmatchedTokens is [[not '-', ..] word, ..]
            ? Unknown(command, word)
            : null;

    private static string? Problem(ParseResult parsed)
    {
        Command command = parsed.CommandResult.Command;
        if (parsed.Errors.Count == 0 && MisreadDryRun(parsed) is { } flag)
        {
            return $"{command.FullName()} would read '{flag}' as a value, not as a dry run, so nothing was done.";
        }

        if (GuessedWords.In(parsed.CommandResult) is { } guess && Values(parsed).Contains(guess))
        {
            return $"'{guess.Value}' looks like a command, so nothing was done. If it is a name or a text, put '--' before it.";
        }

        if (MistypedArgument(parsed) is { } mistyped)
        {
            return Unknown(command, mistyped);
        }

        if (Positionals(parsed).FirstOrDefault(word => IsOptionLike(command, word) && !Path.Exists(word)) is { } option)
        {
            return $"{Unknown(command, option)} If it is a name or a text, put '--' before it.";
        }

        if (parsed.Errors.Count == 0)
        {
            return null;
        }

        if (parsed.UnmatchedTokens is [var unmatched, ..])
        {
            return Surplus(parsed, unmatched) ?? Unknown(command, unmatched);
        }

        // The parser's own message names a .NET type.
        if (
            parsed.Errors[0] is { SymbolResult: OptionResult { Tokens: [var value] } number } error
            && ((string[])["System.Int", "System.UInt"]).Any(error.Message.Contains)
        )
        {
            return $"{number.Option.Name} needs a whole number, and got '{value.Value}'.";
        }

        return command.Action is null
            ? $"{command.FullName()} needs a command: {string.Join(", ", command.VisibleSubcommands().Select(one => one.Name))}."
            : $"{parsed.Errors[0].Message.TrimEnd('.')}.";
    }

    // A word that follows all the values that a command takes.
    private static string? Surplus(ParseResult parsed, string word)
    {
        Command command = parsed.CommandResult.Command;
        if (word.StartsWith('-') || command is not { Arguments.Count: > 0, Subcommands.Count: 0 })
        {
            return null;
        }

        string takes = $"'{word}' is one argument too many: {command.FullName()} takes";
        return command.Arguments is [var only]
            ? $"{takes} one {only.Name}. Run the command once for each, or put quotes around a value that contains spaces."
            : $"{takes} {string.Join(' ', command.Arguments.Select(one => one.Name))}. Put quotes around a value that contains spaces.";
    }

    private static string Unknown(Command command, string word) =>
        $"'{word}' is not a command or option of {command.FullName()}."
        + (Suggest(command, word) is { } suggestion ? $" Did you mean '{suggestion}'?" : "");

    private static string? Suggest(Command command, string word) =>
        word.StartsWith('-') ? Suggestions.ForOption(command, word)
        : command.Subcommands.Count > 0 ? Suggestions.ForCommand(command, word)
        : null;

    // The parser accepts an unknown option wherever a name or a text may stand. After "--" the operator means it so.
    private static IEnumerable<Token> Values(ParseResult parsed) =>
        parsed.Tokens.TakeWhile(token => token.Type != TokenType.DoubleDash).Where(token => token.Type == TokenType.Argument);

    // Chats and word processors turn "--" into a dash. A name such as -bob, a negative number and a sentence are values.
    private static bool IsOptionLike(Command command, string word) =>
        word.Split('=')[0] switch
        {
            var name when name.Contains(' ', StringComparison.Ordinal) => false,
            ['-', '-', var first, ..] => char.IsLetter(first),
            ['–' or '—', var first, ..] => char.IsAsciiLetterLower(first),
            ['-', var only] => char.IsAsciiLetter(only),
            ['-', var first, ..] name when char.IsAsciiLetter(first) => name is "-help" or "-list"
                || command.Options.Any(option => option.Name == $"-{name}"),
            _ => false,
        };

    private static string? MisreadDryRun(ParseResult parsed) =>
        Values(parsed)
            .Select(token => token.Value)
            .FirstOrDefault(word => word is ['-' or '–' or '—', ..] && DryRunFlag.IsName(word.Split('=')[0]));

    private static IEnumerable<string> Positionals(ParseResult parsed) =>
        parsed
            .CommandResult.Children.OfType<ArgumentResult>()
            .SelectMany(argument => argument.Tokens)
            .Select(token => token.Value)
            .Intersect(Values(parsed).Select(token => token.Value));

    // A positional value that resembles one of the command's options or subcommands, and is not a file.
    private static string? MistypedArgument(ParseResult parsed) =>
        Positionals(parsed)
            .Where(word => word is not ['-', not '-', ..])
            .FirstOrDefault(word => Suggest(parsed.CommandResult.Command, word) is not null && !Path.Exists(word));
}
