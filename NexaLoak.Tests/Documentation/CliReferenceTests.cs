using System.CommandLine;
using System.CommandLine.Completions;
using NexaLoak.Orchestrator.Commands;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Tests.Orchestrator.Commands;
using NUnit.Framework;

namespace NexaLoak.Tests.Documentation;

/// <summary>Generates the CLI reference from the command tree.</summary>
[Parallelizable]
public sealed class CliReferenceTests
{
    private static readonly Option[] Common = [LocalNode.Config, LocalNode.Json];

    [Test]
    public void The_page_matches_the_commands() => InProcessCli.Parse([], _ => Generate()).AssertMatches("cli.md");

    private static GeneratedPage Generate()
    {
        var page = new GeneratedPage("CLI reference");
        page.Paragraph(
            """
            `nexaloak help COMMAND` shows the same information in a terminal, and [`nexaloak completion`](#nexaloak-completion) sets up
            tab completion. The exit code is 0 on success, 1 on failure and 2 for a usage error, unless a command lists others.
            A command that is valid, but probably a mistake, asks first in a terminal. In a script, or with `--json`, it runs with a warning
            on standard error.
            """
        );
        (string Title, Command[] Commands)[] groups = [.. CommandGroups.Of(InProcessCli.Root)];
        page.Table(
            ["group", "commands"],
            groups.Select(group =>
                (string[])[group.Title, string.Join(", ", group.Commands.Select(one => $"[{one.Name}](#nexaloak-{one.Name})"))]
            )
        );
        page.Paragraph("A command's usage shows whether it takes these common options:");
        page.Table(["option", "description"], Common.Select(Row));
        foreach ((string title, Command[] commands) in groups)
        {
            page.Block($"## {title}");
            foreach (Command command in commands.SelectMany(one => one.Descendants().Prepend(one)))
            {
                Describe(page, command);
            }
        }

        page.Block("## Earlier spellings");
        page.Paragraph("These still work, with the same output. A renamed command keeps its subcommands.");
        IEnumerable<(string, string)> options =
            from command in InProcessCli.Root.Descendants()
            let name = command.FullName()["nexaloak ".Length..]
            from option in command.Options.Where(option => !option.Hidden)
            from released in ReleasedSpellings.Of(option)
            select (released, $"{name} {option.Name}");
        (string Released, string Current)[] all = [.. ReleasedSpellings.Commands.Concat(ReleasedSpellings.Forms).Order(), .. options];
        page.Table(["earlier", "now"], all.Select(pair => (string[])[$"`{pair.Released}`", $"`{pair.Current}`"]));
        return page;
    }

    private static void Describe(GeneratedPage page, Command command)
    {
        page.Block($"### {command.FullName()}");
        if (command.Action is null)
        {
            page.Paragraph(command.Description!);
            return;
        }

        Argument[] arguments = [.. command.Arguments.Where(argument => !argument.Hidden)];
        Option[] own = [.. command.Options.Except(Common).Where(option => !option.Hidden)];
        string[] usage =
        [
            command.FullName(),
            .. arguments.Select(Label),
            .. own.Length > 0 ? ["[options]"] : (string[])[],
            .. command.Options.Intersect(Common).Select(option => $"[{Label(option)}]"),
        ];
        page.Block($"`{string.Join(' ', usage)}`");
        page.Paragraph(command.Description!);
        page.Table(["argument or option", "description"], arguments.Select(Row).Concat(own.Select(Row)));
        page.Block(HelpExamples.Of(command).Select(example => $"    {example}"));
    }

    private static string[] Row(Argument argument) => [$"`{argument.Name}`", argument.Description + Values(argument)];

    private static string[] Row(Option option)
    {
        string fallback = option.TakesValue() && option.HasDefaultValue ? $"{option.GetDefaultValue()}" : "";
        string[] sentences =
        [
            option.Description!,
            option.TakesValue() ? Values(option) : "",
            option.Required ? " Required." : "",
            fallback.Length > 0 ? $" Default: `{fallback}`." : "",
            .. option.Aliases.Except(ReleasedSpellings.Of(option)).Select(alias => $" Alias: `{alias}`."),
        ];
        return [$"`{Label(option)}`", string.Concat(sentences)];
    }

    private static string Label(Argument argument)
    {
        string name = argument.Arity.MaximumNumberOfValues > 1 ? $"{argument.Name}..." : argument.Name;
        return argument.Arity.MinimumNumberOfValues == 0 ? $"[{name}]" : name;
    }

    // A placeholder that lists the values would repeat the description.
    private static string Label(Option option) =>
        !option.TakesValue() ? option.Name
        : option.HelpName is { } name && !name.Contains('|', StringComparison.Ordinal) ? $"{option.Name} {name}"
        : $"{option.Name} VALUE";

    private static string Values(Symbol symbol)
    {
        string[] values = [.. symbol.GetCompletions(CompletionContext.Empty).Select(item => item.Label)];
        return values.All(symbol.Description!.Contains) ? "" : $" Values: {string.Join(", ", values.Select(value => $"`{value}`"))}.";
    }
}
