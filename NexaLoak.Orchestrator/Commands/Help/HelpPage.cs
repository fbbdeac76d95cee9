using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace NexaLoak.Orchestrator.Commands.Help;

/// <summary>The action of <c>--help</c>: the grouped root page, or the parser's page of a command with its examples.</summary>
internal sealed class HelpPage : SynchronousCommandLineAction
{
    private const string CommandsHeading = "\nCommands:\n";

    private readonly HelpAction _standard = new();

    /// <inheritdoc/>
    public override bool ClearsParseErrors => true;

    /// <inheritdoc/>
    public override int Invoke(ParseResult parseResult)
    {
        Command command = parseResult.CommandResult.Command;
        string page = command is RootCommand ? RootPage(command) : CommandPage(parseResult);
        parseResult.InvocationConfiguration.Output.WriteLine(page.TrimEnd());
        return 0;
    }

    private static string RootPage(Command root)
    {
        int width = root.VisibleSubcommands().Max(command => command.Name.Length);

        // Scripts find the commands by their indent of two spaces, so the titles have one.
        IEnumerable<string> groups = CommandGroups
            .Of(root)
            .Select(group => $" {group.Title}\n" + string.Join('\n', group.Commands.Select(Row)));
        return $"""
            Description:
              {root.Description}

            Usage:
              nexaloak [command] [options]

            First step:
              Set up a fleet:          nexaloak up root@203.0.113.1 --domain vpn.example.com
              Try it without servers:  nexaloak demo

            Options:
              -?, -h, --help  Show help and usage information
              --version       Show version information

            Commands:
            {string.Join("\n\n", groups)}

            Run 'nexaloak help COMMAND' for a command's options and examples.
            """;

        string Row(Command command) => $"  {command.Name.PadRight(width)}  {command.Summary()}";
    }

    private string CommandPage(ParseResult parsed)
    {
        Command command = parsed.CommandResult.Command;
        InvocationConfiguration configuration = parsed.InvocationConfiguration;
        TextWriter output = configuration.Output;
        using var standard = new StringWriter();
        configuration.Output = standard;

        // The parser cannot hide an option's alias, and prints nothing for a hidden command.
        (Option Option, string Name)[] released = [.. command.Options.SelectMany(ReleasedSpellings.Of, (option, name) => (option, name))];
        Array.ForEach(released, alias => alias.Option.Aliases.Remove(alias.Name));
        bool isHidden = command.Hidden;
        command.Hidden = false;
        _standard.Invoke(parsed);
        command.Hidden = isHidden;
        Array.ForEach(released, alias => alias.Option.Aliases.Add(alias.Name));
        configuration.Output = output;

        string page = standard.ToString().ReplaceLineEndings("\n").TrimEnd() + "\n";
        string examples = string.Concat(HelpExamples.Of(command).Select(example => $"  {example}\n"));
        int commands = page.IndexOf(CommandsHeading, StringComparison.Ordinal);
        return examples.Length == 0 ? page : page.Insert(commands < 0 ? page.Length : commands, $"\nExamples:\n{examples}");
    }
}
