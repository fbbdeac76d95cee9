using System.Text.RegularExpressions;
using NexaLoak.Tests.Orchestrator.Commands;
using NUnit.Framework;

namespace NexaLoak.Tests.Documentation;

/// <summary>Whatever a page names exists: other pages, types and members, commands and their options.</summary>
public sealed partial class DocumentationTests
{
    // Of .NET and of others' libraries, and what the reader of a page is to write himself.
    private static readonly string[] _namesOfOthers =
    [
        "BannedSymbols", "DllImport", "FlushToDisk", "LogInformation", "MemberData", "PublishAot", "ServerGarbageCollection",
        "LastValue", "MyStorage", "OpenAfter", "OrderBook", "WatchdogSec",
    ];

    private static string[] Pages { get; } =
    [
        .. Sources("*.md").Select(static path => Path.GetRelativePath(Repository.Root, path)).Order(StringComparer.Ordinal),
    ];

    [TestCaseSource(nameof(Pages))]
    public void Its_links_lead_somewhere(string page)
    {
        string folder = Path.GetDirectoryName(Path.Combine(Repository.Root, page))!;
        IEnumerable<string> broken = Link().Matches(Read(page)).Select(static link => link.Groups["to"].Value)
            .Where(static to => !to.Contains("://", StringComparison.Ordinal))
            .Where(to => to.Split('#') is var parts && Path.Combine(folder, parts[0].Length == 0 ? Path.GetFileName(page) : parts[0]) is var target
                && !(Path.Exists(target) && (parts.Length == 1 || Anchors(File.ReadAllText(target)).Contains(parts[1]))));
        Assert.That(broken, Is.Empty);
    }

    [Test]
    public void The_names_in_the_pages_are_those_of_the_code()
    {
        var known = new HashSet<string>(_namesOfOthers, StringComparer.Ordinal);
        foreach (string source in Sources("*.cs"))
        {
            known.UnionWith(Path.GetFileName(source).Split('.'));
            known.UnionWith(Word().EnumerateWords(Comment().Replace(File.ReadAllText(source), "")));
        }

        IEnumerable<string> unknown = Pages.SelectMany(
            static page => Code().Matches(Read(page)).SelectMany(static code => Name().EnumerateWords(code.Value)).Distinct(), static (page, name) => (page, name))
            .Where(named => !known.Contains(named.name)).Select(static named => $"{named.page}: {named.name}");
        Assert.That(unknown, Is.Empty);
    }

    [Test]
    [Slow]
    public async Task The_commands_in_the_pages_exist_and_take_the_options_that_are_shown()
    {
        var helps = new Dictionary<string, Task<string[]>>(StringComparer.Ordinal);
        List<string> wrong = [];
        foreach ((string page, string line) in Pages.SelectMany(static page => Command().Matches(Read(page)).Select(match => (page, match.Groups["line"].Value))).Distinct())
        {
            string[] words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            string command = words[0];
            int at = 1;
            string[] help = await HelpAsync(helps, command);
            for (; at < words.Length && !words[at].StartsWith('-') && help.Any(each => each.StartsWith($"  {words[at]} ", StringComparison.Ordinal) || each == $"  {words[at]}"); at++)
            {
                command += $" {words[at]}";
                help = await HelpAsync(helps, command);
            }

            bool isCommand = at > 1 || words is [_] or ["nexaloak", "help", ..] || words[1].StartsWith('-') || !char.IsAsciiLetterLower(words[1][0]);
            IEnumerable<string> unknown = words.Skip(at).Where(static word => OptionName().IsMatch(word))
                .Where(option => !help.Any(each => Regex.IsMatch(each, $@"(^|[ ,]){Regex.Escape(option)}([ ,]|$)")));
            wrong.AddRange(isCommand ? unknown.Select(option => $"{page}: '{command}' has no {option}") : [$"{page}: there is no '{line}'"]);
        }

        Assert.That(wrong, Is.Empty);
    }

    private static Task<string[]> HelpAsync(Dictionary<string, Task<string[]>> known, string command)
    {
        if (!known.TryGetValue(command, out Task<string[]>? help))
        {
            known[command] = help = AskAsync(command.Split(' '));
        }

        return help;

        static async Task<string[]> AskAsync(string[] words)
        {
            if (words[0] == "nexaloak")
            {
                return [.. InProcessCli.Help(words[1..]).Output];
            }

            using ProgramRun run = ProgramRun.StartFile($"{words[0]}.dll", [.. words[1..], "--help"]);
            return [.. (await run.WaitAsync()).Output];
        }
    }

    private static IEnumerable<string> Sources(string pattern)
        => Directory.EnumerateFiles(Repository.Root, pattern, new EnumerationOptions { RecurseSubdirectories = true })
            .Where(static path => !Path.GetRelativePath(Repository.Root, path).Split('/').Any(static part => part is "bin" or "obj" or "artifacts" or "packages" or "Released"));

    private static string Read(string page) => File.ReadAllText(Path.Combine(Repository.Root, page));

    private static IEnumerable<string> Anchors(string page)
        => Heading().Matches(page).Select(static heading => NotInAnchor().Replace(heading.Groups["text"].Value.ToLowerInvariant(), "").Replace(' ', '-'));

    [GeneratedRegex(@"\]\((?<to>[^)\s]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"^#+ (?<text>.+)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex NotInAnchor();

    [GeneratedRegex(@"```csharp\n.*?```|(?<!`)`[^`\n]+`(?!`)", RegexOptions.Singleline)]
    private static partial Regex Code();

    /// <summary>Names of two words or more: one alone may be anything.</summary>
    [GeneratedRegex(@"\b[A-Z][a-z0-9]+([A-Z][a-z0-9]*)+\b|\bI[A-Z][a-z]+\w*\b")]
    private static partial Regex Name();

    [GeneratedRegex(@"\b[A-Z]\w+\b")]
    private static partial Regex Word();

    [GeneratedRegex("//.*")]
    private static partial Regex Comment();

    [GeneratedRegex(@"(^    |`|\| )(?<line>(nexaloak|raft-jepsen) [^`#|&;>\n]+)", RegexOptions.Multiline)]
    private static partial Regex Command();

    [GeneratedRegex(@"^--[a-z][\w-]*$")]
    private static partial Regex OptionName();
}

file static class Words
{
    public static IEnumerable<string> EnumerateWords(this Regex pattern, string text) => pattern.Matches(text).Select(static match => match.Value);
}
