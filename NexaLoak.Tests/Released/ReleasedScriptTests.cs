using NUnit.Framework;

namespace NexaLoak.Tests.Released;

/// <summary>An operator's script gets the exit codes and the JSON from today's program that it got from the released ones.</summary>
[Platform("Linux")]
internal sealed class ReleasedScriptTests
{
    private const string Varies = "# varies: ";

    private static string[] Script => File.ReadAllLines(Path.Combine(ReleasedVersions.Root, "script.txt"));

    private static string[] Steps => Array.FindAll(Script, line => line is [not '#', ..]);

    private static (string File, ScriptStep[] Steps)[] Recordings =>
        [
            .. from file in Directory.GetFiles(ReleasedVersions.Root, "transcript-*.txt")
            select (Path.GetFileName(file), ScriptStep.ReadAll(File.ReadAllText(file))),
        ];

    [Test]
    public void The_transcripts_are_of_the_current_script()
    {
        Assert.That(Recordings.Select(recording => recording.File), Does.Contain($"transcript-{ReleasedVersions.Last}.txt"));
        foreach ((string file, ScriptStep[] steps) in Recordings)
        {
            Assert.That(steps.Select(step => step.Command), Is.EqualTo(Steps.Select(line => line.Split("  #")[0])), file);
        }
    }

    [TestCase("""{ "id": 2, "names": ["a"], "new": 1 }""", 0, ExpectedResult = 0)]
    [TestCase("""{ "id": 1, "names": ["a"] }""", 2, ExpectedResult = 1)]
    [TestCase("""{ "id": "1", "names": ["b"] }""", 0, ExpectedResult = 2)]
    [TestCase("""{ "id": null, "names": ["a", "b"] }""", 0, ExpectedResult = 2)]
    [TestCase("{}", 0, ExpectedResult = 2)]
    [TestCase("Done.", 0, ExpectedResult = 1)]
    public int The_comparison_counts_differences(string output, int exitCode)
    {
        const string Recorded = """{ "id": 1, "names": ["a"] }""";
        ScriptStep[] steps = ScriptStep.ReadAll($"$ list\n{Recorded}\n= exit 0\n$ list\n{output}\n= exit {exitCode}\n");
        return steps[0].DifferencesOf(steps[1], varying: ["id"]).Count();
    }

    [Test]
    [Long]
    public async Task The_script_runs_as_it_was_recorded()
    {
        Prerequisites.Require((await ProgramRun.RunCommandAsync(["unshare", "--net", "--mount", "true"])).ExitCode == 0, "namespaces");
        foreach (string program in (string[])["v2ray", "curl", "python3", "openssl"])
        {
            Prerequisites.Require((await ProgramRun.RunCommandAsync(["which", program])).ExitCode == 0, program);
        }

        string[] command = [Path.Combine(ReleasedVersions.Root, "run-script"), .. ProgramRun.Nexaloak];
        ProgramResult run = await ProgramRun.RunCommandAsync(command, limit: 2 * ProgramRun.LongLimit);
        ScriptStep[] today = ScriptStep.ReadAll(run.Require());
        (string File, ScriptStep[] Steps)[] recordings = Recordings;
        string[] alwaysVarying = [.. Script.Except(Steps).SelectMany(VaryingIn)];

        // A refusal binds only if every release refused.
        string[] differences =
        [
            .. from step in Steps.Index()
            let mustWork = recordings.Any(recording => recording.Steps[step.Index].IsAccepted)
            from recording in recordings
            let recorded = recording.Steps[step.Index]
            where recorded.IsAccepted == mustWork
            from difference in recorded.DifferencesOf(today[step.Index], [.. alwaysVarying, .. VaryingIn(step.Item)])
            select $"{recording.File}: {recorded.Command}: {difference}",
        ];
        Assert.That(differences, Is.Empty, string.Join('\n', [.. differences, "Standard error:", .. run.Errors]));
    }

    private static string[] VaryingIn(string line) => line.Split(Varies) is [_, var keys] ? keys.Split(' ') : [];
}
