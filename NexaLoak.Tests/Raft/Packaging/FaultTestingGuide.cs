using System.Text.Json;
using NexaLoak.Tests.Jepsen;
using NUnit.Framework;

namespace NexaLoak.Tests.Packaging;

/// <summary>The key-value sample with the changes of the fault-testing guide, and the installed tool that tests it.</summary>
internal sealed class FaultTestingGuide
{
    private const string Proposal = "await client.ProposeAsync(command, ct);";
    private const string WithoutSession = "SessionCodec.Encode(SessionCommand.Plain(DateTimeOffset.UtcNow, command))";

    private readonly string[] _diffs =
    [
        .. File.ReadAllText(Path.Combine(Repository.Root, "docs", "raft", "fault-testing.md"))
            .Split("```diff\n")[1..]
            .Select(static block => block.Split("\n```")[0]),
    ];

    private readonly Dictionary<string, string> _files = Directory
        .EnumerateFiles(Path.Combine(Repository.Root, "docs", "samples", "KeyValue"), "*.cs")
        .ToDictionary(static path => Path.GetFileName(path), File.ReadAllText);

    internal enum Bug
    {
        None,
        ReadWithoutBarrier,
        AnswerBeforeCommit,
        RetryWithoutSession,
    }

    /// <summary>The lines that the guide adds or changes to serve the contract. Its last diff is the bug.</summary>
    public int AddedLines => _diffs[..^1].SelectMany(static diff => diff.Split('\n')).Count(static line => line.StartsWith('+'));

    public void WriteSources(string directory, Bug bug)
    {
        Array.ForEach(bug == Bug.ReadWithoutBarrier ? _diffs : _diffs[..^1], diff => Replace(Without('+', diff), Without('-', diff)));
        if (bug == Bug.AnswerBeforeCommit)
        {
            Replace(Proposal, $"raft.TryForward({WithoutSession});");
        }
        else if (bug == Bug.RetryWithoutSession)
        {
            string attempt = $"await raft.ForwardAsync({WithoutSession}, ct);";
            Replace(Proposal, $$"""while (true) { try { {{attempt}} break; } catch (OutcomeUnknownException) { } }""");
        }

        foreach ((string name, string text) in _files)
        {
            File.WriteAllText(Path.Combine(directory, name), text);
        }

        static string Without(char mark, string diff) =>
            string.Join('\n', diff.Split('\n').Where(line => line[0] != mark).Select(static line => line[1..]));
    }

    /// <summary>Runs the tool, which must end with an exit code, and returns its result.</summary>
    public static async Task<JsonElement> RunAsync(string tool, string output, int exitCode, params string[] arguments)
    {
        ProgramResult ended = await ProgramRun.RunCommandAsync(
            [tool, "run", "--json", "--out", output, .. arguments],
            limit: JepsenRun.Limit
        );
        Assert.That(ended.ExitCode, Is.EqualTo(exitCode), ended.AllText);
        return JsonElement.Parse(ended.Text);
    }

    private void Replace(string old, string replacement)
    {
        (string name, string text) = _files.Single(file => file.Value.Contains(old, StringComparison.Ordinal));
        _files[name] = text.Replace(old, replacement, StringComparison.Ordinal);
    }
}
