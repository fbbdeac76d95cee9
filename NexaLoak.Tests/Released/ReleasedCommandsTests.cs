using System.Collections.Concurrent;
using System.CommandLine;
using System.CommandLine.Completions;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Commands.Help;
using NexaLoak.Tests.Orchestrator.Commands;
using NUnit.Framework;

namespace NexaLoak.Tests.Released;

/// <summary>Scripts that call the commands of a released version still can.</summary>
public sealed partial class ReleasedCommandsTests
{
    /// <summary>Most commands are in several releases, and each page takes a process.</summary>
    private static readonly ConcurrentDictionary<string, ProgramResult> HelpPages = new();

    private static IEnumerable<TestCaseData> Commands => ReleasedVersions.All.SelectMany(
        version => File.ReadAllText(ReleasedVersions.PathOf(version, "commands.txt")).Split("\n\n"),
        (version, command) =>
        {
            string[] lines = command.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
            return new TestCaseData(lines[0], lines[1..]).SetArgDisplayNames(version, lines[0]);
        });

    [TestCaseSource(nameof(Commands))]
    public async Task A_command_takes_the_options_that_it_took(string command, string[] options)
    {
        string[] words = [.. command.Split(' ').Where(word => char.IsAsciiLetter(word[0]))];
        if (words[0] == "nexaloak")
        {
            Assert.That(InProcessCli.Parse(words[1..], parsed => Differences(parsed, command, options).ToArray()), Is.Empty);
            return;
        }

        ProgramResult help = await HelpAsync(words[0], words[1..]);
        Assert.That(help.ExitCode, Is.Zero, string.Join('\n', help.Errors));
        Match[] offered = [.. help.Output.Select(line => OptionLine().Match(line)).Where(line => line.Success)];
        Dictionary<string, string> values = offered
            .SelectMany(line => line.Groups["name"].Captures, (line, name) => KeyValuePair.Create(name.Value, line.Groups["value"].Value))
            .ToDictionary();

        foreach (string[] option in options.Select(line => line.Split(' ', 2)))
        {
            Assert.That(values, Contains.Key(option[0]));
            string value = option.Length > 1 ? option[1] : "";
            Assert.That(values[option[0]].Length > 0, Is.EqualTo(value.Length > 0), $"{option[0]} takes a value, or none, as before");
            if (value.Contains('|', StringComparison.Ordinal))
            {
                Assert.That(values[option[0]].Trim('<', '>').Split('|'), Is.SupersetOf(value.Trim('<', '>').Split('|')), option[0]);
            }
        }

        IEnumerable<string> demanded = offered.Where(line => line.Groups["required"].Success).Select(line => line.Groups["name"].Value);
        Assert.That(demanded, Is.SubsetOf(options.Select(line => line.Split(' ')[0])), "an option that did not exist is not required");
        Assert.That(
            help.Output,
            Has.Some.AnyOf($"  {command} [options]", $"  {command} [command] [options]", $"  {command} [<PROGRAM>...] [options]"),
            "no argument is required");
    }

    // The help omits earlier spellings, so this asks the parser.
    private static IEnumerable<string> Differences(ParseResult parsed, string usage, string[] options)
    {
        Command command = parsed.CommandResult.Command;

        // A last argument that has become optional still takes every released call.
        string before = ArgumentName().Replace(usage, "<>");
        if (Usage(command) != before && Usage(command) != $"{before[..(before.LastIndexOf(' ') + 1)]}[{before.Split(' ')[^1]}]")
        {
            yield return $"The arguments are now: {Usage(command)}";
        }

        List<Option?> released = [];
        foreach (string[] option in options.Select(line => line.Split(' ', 2)))
        {
            string[] values = option[^1].Contains('|', StringComparison.Ordinal) ? option[^1].Trim('<', '>').Split('|') : [];
            released.Add(command.Options.FirstOrDefault(one => one.Spellings().Contains(option[0])));
            if (released[^1] is not { } found || found.TakesValue() != option.Length > 1 || values.Except(ValuesOf(found)).Any())
            {
                yield return $"{option[0]} is missing, or takes other values.";
            }
        }

        foreach (Option option in command.Options.Where(one => one.Required && !released.Contains(one)))
        {
            yield return $"{option.Name} is new, and required.";
        }

        static IEnumerable<string> ValuesOf(Option option) =>
            option.HelpName?.Split('|') ?? option.GetCompletions(CompletionContext.Empty).Select(item => item.Label);
    }

    private static string Usage(Command command) =>
        (command.Parents.FirstOrDefault() is Command parent ? $"{Usage(parent)} {command.Name}" : "nexaloak")
        + string.Concat(
            from argument in command.Arguments
            let label = argument.Arity.MaximumNumberOfValues > 1 ? "<>..." : "<>"
            select argument.Arity.MinimumNumberOfValues == 0 ? $" [{label}]" : $" {label}");

    [GeneratedRegex("<[^>]+>")]
    private static partial Regex ArgumentName();

    private static async Task<ProgramResult> HelpAsync(string program, string[] command)
    {
        string key = string.Join(' ', command.Prepend(program));
        if (!HelpPages.TryGetValue(key, out ProgramResult? help))
        {
            using ProgramRun run = ProgramRun.StartFile($"{program}.dll", [.. command, "--help"]);
            HelpPages[key] = help = await run.WaitAsync(Eventually.Limit);
        }

        return help;
    }

    [GeneratedRegex(@"^  (-\w, )*((?<name>--[\w-]+), )*(?<name>--[\w-]+)( (?<value><.+?>))?(?<required> \(REQUIRED\))?(  |$)")]
    private static partial Regex OptionLine();
}
