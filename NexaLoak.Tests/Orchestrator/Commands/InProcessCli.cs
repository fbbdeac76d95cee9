using System.CommandLine;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Commands;

namespace NexaLoak.Tests.Orchestrator.Commands;

/// <summary>The command tree in the test process. Commands share static options, so one test at a time parses it.</summary>
internal static partial class InProcessCli
{
    private static readonly Lock Parsing = new();

    public static RootCommand Root { get; } = CommandLine.Build();

    /// <summary>Parses a command line without running it.</summary>
    public static T Parse<T>(string[] arguments, Func<ParseResult, T> read)
    {
        lock (Parsing)
        {
            return read(TypedArguments.Parse(Root, arguments));
        }
    }

    /// <summary>The result of a command line that ends with <c>--help</c>.</summary>
    public static ProgramResult Help(params string[] command) => Parse([.. command, "--help"], parsed =>
        {
            using var output = new StringWriter();
            using var errors = new StringWriter();
            int code = parsed.Invoke(new InvocationConfiguration { Output = output, Error = errors });
            string text = output.ToString().Replace(Root.Name, "nexaloak", StringComparison.Ordinal);
            return new ProgramResult(code, text.Split(Environment.NewLine), [errors.ToString()]);
        });

    /// <summary>The words of a shell line after "nexaloak", up to the first shell operator.</summary>
    public static string[] ArgumentsOf(string example) =>
        [
            .. ShellWord()
                .Matches(example)
                .Select(word => word.Value)
                .SkipWhile(word => word != "nexaloak")
                .Skip(1)
                .TakeWhile(word => word[0] is not ('<' or '>' or '|' or '&' or '#'))
                .Select(word => word.Trim('\'', '"')),
        ];

    [GeneratedRegex("""'[^']*'|"[^"]*"|\S+""")]
    private static partial Regex ShellWord();
}
