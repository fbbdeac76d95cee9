using System.CommandLine;
using NexaLoak.Orchestrator.Commands.Help;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Commands;

/// <summary>The grouped root help, and the examples of every command.</summary>
[Parallelizable]
public sealed class HelpTests
{
    [Test]
    public void Every_top_level_command_is_in_a_group() =>
        Assert.That(
            CommandGroups
                .Of(InProcessCli.Root)
                .Where(group => group.Title == CommandGroups.Ungrouped)
                .SelectMany(group => group.Commands)
                .Select(command => command.Name),
            Is.Empty,
            "Add it to CommandGroups."
        );

    [Test]
    public void The_root_page_has_a_first_step_and_indents_exactly_the_commands_by_two_spaces()
    {
        IReadOnlyList<string> page = InProcessCli.Help().Output;
        IEnumerable<string> listed = page.SkipWhile(line => line != "Commands:")
            .Where(line => line.StartsWith("  ", StringComparison.Ordinal))
            .Select(line => line[2..].Split(' ')[0]);

        Assert.That(listed, Is.EquivalentTo(InProcessCli.Root.VisibleSubcommands().Select(command => command.Name)));
        Assert.That(listed.Count(), Is.AtMost(20));
        Assert.That(page, Has.Some.Contain("nexaloak up ").And.Some.EndWith("nexaloak demo").And.Some.EqualTo(" Getting started"));
    }

    [Test]
    public void Every_command_shows_examples_that_parse_as_that_command()
    {
        using IDisposable all = Assert.EnterMultipleScope();
        foreach (Command command in InProcessCli.Root.Descendants())
        {
            IReadOnlyList<string> examples = HelpExamples.Of(command);
            Assert.That(examples, Is.Not.Empty, command.FullName());
            IReadOnlyList<string> page = InProcessCli.Help(command.FullName().Split(' ')[1..]).Output;
            Assert.That(page, Is.SupersetOf(examples.Select(example => $"  {example}").Append("Examples:")), command.FullName());

            // A command that only groups others has their examples.
            string[] expected = command.Action is null ? [.. command.Descendants().Select(one => one.FullName())] : [command.FullName()];
            foreach (string example in examples)
            {
                string[] arguments = InProcessCli.ArgumentsOf(example);
                Assert.That(InProcessCli.Parse(arguments, UsageErrors.Find), Is.Null, example);
                Assert.That(InProcessCli.Parse(arguments, UsageErrors.FindWarning), Is.Null, example);
                Assert.That(
                    expected,
                    Does.Contain(InProcessCli.Parse(arguments, parsed => parsed.CommandResult.Command.FullName())),
                    example
                );
            }
        }
    }

    [Test]
    public void Every_command_argument_and_option_has_a_description() =>
        Assert.That(
            from command in InProcessCli.Root.Descendants()
            from symbol in command.Options.Concat<Symbol>(command.Arguments).Append(command)
            where !symbol.Hidden && string.IsNullOrWhiteSpace(symbol.Description)
            select $"{command.FullName()}: {symbol.Name}",
            Is.Empty
        );

    [TestCase("countries set nl", "--min", "--least", "2")]
    [TestCase("countries set nl", "--max", "--most", "5")]
    [TestCase("mesh guests add laptop", "--gateway", "--gate", "n2")]
    [TestCase("users edit alice", "--disable", "--off", "true")]
    [TestCase("users edit alice", "--enable", "--on", "true")]
    public void A_released_spelling_sets_the_same_option(string command, string name, string released, string value) =>
        Assert.That(
            InProcessCli.Parse([.. command.Split(' '), released, value], parsed => parsed.GetResult(name)?.Tokens.Single().Value),
            Is.EqualTo(value)
        );

    [Test]
    public void An_option_takes_the_same_kind_of_value_in_every_command() =>
        Assert.That(
            from option in InProcessCli.Root.Descendants().SelectMany(command => command.VisibleOptions())
            group (option.TakesValue(), option.HelpName is "FILE" or "DIR") by option.Name into kinds
            where kinds.Distinct().Count() > 1
            select kinds.Key,
            Is.Empty
        );

    [TestCase(2)]
    [TestCase(0, "help")]
    public async Task The_program_shows_the_root_page(int exitCode, params string[] arguments)
    {
        ProgramResult result = await ProgramRun.RunAsync(arguments);

        Assert.That(result.Output, Does.Contain("First step:").And.Contain("Commands:"));
        Assert.That((result.ExitCode, result.Errors.Count), Is.EqualTo((exitCode, 0)));
    }
}
