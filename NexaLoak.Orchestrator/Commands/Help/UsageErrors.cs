using System.CommandLine;
using System.CommandLine.Parsing;
using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Features.Secrets;
using NexaLoak.Orchestrator.Fleet.Secrets.Exposure;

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

    /// <summary>What is probably a mistake in a command line that can run; <c>null</c> for nothing.</summary>
    public static string? FindWarning(ParseResult parsed)
    {
        string command = parsed.CommandResult.Command.FullName();
        string? warning =
            parsed.Action is HelpPage ? null
            : GuessedWords.In(parsed.CommandResult) is { } guess && Values(parsed).Contains(guess)
                ? $"'{guess.Value}' looks like a command, but {command} takes it as a name or a text."
            : command == "nexaloak secrets set" && Positionals(parsed).Select(SecretNameRules.Meant).FirstOrDefault() is { } secret
                ? $"This name only resembles that of a secret which the fleet uses. Did you mean {Credential.RemedyFor(secret)}?"
            : AmountWithoutOption(parsed);
        return warning is null ? null : $"{warning} If you mean that word, put it last, after '--'.";
    }

    private static string? AmountWithoutOption(ParseResult parsed) =>
        (
            from word in SpareValues(parsed)
            let option = Suggestions.ForValue(parsed.CommandResult.Command, word)
            where option is not null
            select $"'{word}' looks like an amount, which needs an option before it. Did you mean '{option}'?"
        ).FirstOrDefault();

    private static string? UnknownHelpTopic(ParseResult parsed) =>
        parsed.CommandResult.Command.Subcommands.Count > 0 && parsed.UnmatchedTokens is [[not '-', ..] word, ..]
            ? Unknown(parsed, word)
            : null;

    private static string? Problem(ParseResult parsed)
    {
        Command command = parsed.CommandResult.Command;
        if (parsed.Errors.Count == 0 && MisreadDryRun(parsed) is { } flag)
        {
            return $"{command.FullName()} would read '{flag}' as a value, not as a dry run, so nothing was done.";
        }

        if (MistypedArgument(parsed) is { } mistyped)
        {
            return Unknown(parsed, mistyped);
        }

        if (Positionals(parsed).FirstOrDefault(word => IsOptionLike(command, word) && !Path.Exists(word)) is { } option)
        {
            return $"{Unknown(parsed, option)} If it is a name or a text, put '--' before it.";
        }

        if (parsed.Errors.Count == 0)
        {
            return null;
        }

        if (AmountWithoutOption(parsed) is { } amount)
        {
            return amount;
        }

        if (parsed.UnmatchedTokens is [var unmatched, ..])
        {
            return Surplus(parsed, unmatched) ?? Unknown(parsed, unmatched);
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

    // Those that the command has no place for, or would take for an optional server.
    private static IEnumerable<string> SpareValues(ParseResult parsed) =>
        Values(parsed).Any(token => token.Value.StartsWith('-')) ? []
        : parsed.CommandResult.Command.Arguments is [{ Name: "SERVER", Arity.MinimumNumberOfValues: 0 }]
            ? [.. Positionals(parsed), .. parsed.UnmatchedTokens]
        : parsed.UnmatchedTokens;

    private static string Unknown(ParseResult parsed, string word)
    {
        Command command = parsed.CommandResult.Command;
        bool isCommand = command.Subcommands.Count > 0 && !word.StartsWith('-');
        string? meant = isCommand ? Suggestions.ForUnknownCommand(parsed.RootCommandResult.Command, command, word) : Suggest(command, word);
        meant ??= word.StartsWith('-') ? Suggestions.InsteadOfOption(command, word) : null;
        string hint =
            meant is not null ? $" Did you mean '{meant}'?"
            : isCommand ? $" Its commands are {string.Join(", ", command.VisibleSubcommands().Select(one => one.Name))}."
            : HelpExamples.Of(command) is [var example, ..] ? $" An example is '{example}'."
            : "";
        return $"'{word}' is not a command or option of {command.FullName()}.{hint}";
    }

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
