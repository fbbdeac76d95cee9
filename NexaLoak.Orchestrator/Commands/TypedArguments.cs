using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Fleet.Users.Input;

namespace NexaLoak.Orchestrator.Commands;

/// <summary>Parses a command line as people type it: <c>@name</c> is ordinary text, and numbers may use the digits of any script.</summary>
internal static class TypedArguments
{
    // Values that are text to the parser, but consist of numbers.
    private static readonly string[] NumericNames = ["MS", "N.N", "ADDRESS", "CHAT", "IP", "IP:PORT", "PORT", "VERSION"];

    /// <summary>The parsed command line.</summary>
    public static ParseResult Parse(Command root, string[] args)
    {
        var configuration = new ParserConfiguration { ResponseFileTokenReplacer = null };
        ParseResult parsed = root.Parse(args, configuration);
        var numbers = new HashSet<Token>(
            parsed.CommandResult.Children.Where(IsNumeric).SelectMany(result => result.Tokens).Where(HasOtherDigits),
            ReferenceEqualityComparer.Instance
        );
        IEnumerable<string> words = parsed.Tokens.Select(token => numbers.Contains(token) ? TypedText.Normalize(token.Value) : token.Value);
        return numbers.Count == 0 ? parsed : root.Parse([.. words], configuration);
    }

    private static bool HasOtherDigits(Token token) =>
        !Ascii.IsValid(token.Value) && TypedText.Normalize(token.Value) is { Length: > 0 } text && Ascii.IsValid(text);

    private static bool IsNumeric(SymbolResult result) =>
        result switch
        {
            OptionResult { Option: var option } => IsNumeric(option.ValueType, option.HelpName),
            ArgumentResult { Argument: var argument } => IsNumeric(argument.ValueType, argument.Name),
            _ => false,
        };

    private static bool IsNumeric(Type type, string? name) =>
        ContractFields.ScalarOf(type) is "integer" or "number" || NumericNames.Contains(name);
}
