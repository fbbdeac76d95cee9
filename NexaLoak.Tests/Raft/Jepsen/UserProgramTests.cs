using System.Globalization;
using System.Text.Json;
using NexaLoak.Tests.Samples;
using NUnit.Framework;
using Raft.Jepsen.Running.Processes;

namespace NexaLoak.Tests.Jepsen;

/// <summary>Programs that do not keep the contract, and programs with children. The packaging tests run those that keep it.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class UserProgramTests
{
    /// <summary>Starts a child, and prints its ID.</summary>
    private const string Parent = "sleep 600 & echo $!; wait";

    [TestCase("ended at its start with code 127", "not found", "no-such-program")]
    [TestCase("ended at its start with code 3", "I am node", "sh", "-c", "echo I am node $Raft__NodeId >&2; exit 3")]
    [Slow]
    public async Task A_program_that_ends_is_reported_with_its_output(string cause, string output, params string[] program)
    {
        using var run = new JepsenRun(["--", .. program]);
        Assert.That(await ProblemOfAsync(run), Does.Contain(cause).And.Contain(output));
    }

    [Test]
    [Long]
    public async Task A_program_that_does_not_answer_is_reported_and_ended_with_its_children()
    {
        using var run = new JepsenRun("--nodes", "1", "--start-timeout", "3s", "--", "sh", "-c", Parent);
        int child = await ChildOfAsync(run);
        Assert.That(await ProblemOfAsync(run), Does.Contain("node 1 does not answer at http://").And.Contain($"{child}"));
        Assert.That(IsGone(child), Is.True);
    }

    [Test]
    [Long]
    public async Task A_service_without_the_operations_is_reported_with_the_request()
    {
        using var run = new JepsenRun("--nodes", "1", "--", "dotnet", KeyValueSampleTests.Program);
        Assert.That(await ProblemOfAsync(run), Does.Contain("POST /v1/operations with {\"op\":\"append\"").And.Contain("status 404"));
    }

    [Test]
    [Long]
    public async Task A_request_that_never_succeeds_makes_the_run_inconclusive()
    {
        string[] requests = ["--request", "PUT /kv/{1..3}?value={new}", "--request", "DELETE /typo"];
        using var run = new JepsenRun([
            .. requests,
            "--nodes",
            "1",
            "--nemesis",
            "kill",
            "--time",
            "1s",
            "--",
            "dotnet",
            KeyValueSampleTests.Program,
        ]);
        Assert.That(await ProblemOfAsync(run), Does.StartWith("Inconclusive: 'DELETE /typo' never succeeded."));
        Assert.That(await File.ReadAllTextAsync(Path.Combine(run.Folder, "requests.log")), Does.Contain("DELETE /typo -> status 404"));
    }

    [Test]
    [Long]
    public async Task A_service_with_closed_admin_routes_is_reported()
    {
        using var run = new JepsenRun("--nodes", "1", "--", "dotnet", KeyValueSampleTests.Program, "--Raft:AdminToken=");
        Assert.That(await ProblemOfAsync(run), Does.Contain("status 403").And.Contain("The harness sends Raft:AdminToken"));
    }

    [Test]
    [Long]
    public async Task A_suspended_child_ends_with_a_harness_that_is_killed()
    {
        using var run = new JepsenRun("--nodes", "1", "--start-timeout", "10m", "--", "sh", "-c", Parent);
        int child = await ChildOfAsync(run);
        await ProgramRun.SignalAsync(child, "STOP");
        await ProgramRun.SignalAsync(run.Process.Pid, "KILL");
        await Eventually.Holds(() => IsGone(child), "the child has ended");
    }

    [Test]
    [Slow]
    public async Task A_pause_and_a_kill_reach_the_child_of_a_script()
    {
        using var folder = new TempDirectory();
        var launch = new NodeLaunch(1, folder.Path, ["sh", "-c", Parent]);
        await using var node = new NodeProcess(new ChildLauncher(static () => { }), launch, Path.Combine(folder.Path, "log"));
        await node.StartAsync();
        await Eventually.Holds(() => node.LastLines.Count > 0, "the child runs");
        int child = int.Parse(node.LastLines[0], CultureInfo.InvariantCulture);

        Assert.That(await node.SuspendAsync(), Is.True);
        Assert.That(ProcessStat.Read(child)!.State, Is.EqualTo('T'));
        await node.ResumeAsync();
        Assert.That(ProcessStat.Read(child)!.State, Is.Not.EqualTo('T'));
        await node.KillAsync();
        Assert.That((IsGone(child), node.HasDied), Is.EqualTo((true, false)));
    }

    private static bool IsGone(int pid) => ProcessStat.Read(pid) is null or { HasEnded: true };

    private static async Task<int> ChildOfAsync(JepsenRun run)
    {
        await Eventually.Holds(() => run.Log(1).EndsWith('\n'), "the child runs");
        return int.Parse(run.Log(1), CultureInfo.InvariantCulture);
    }

    private static async Task<string?> ProblemOfAsync(JepsenRun run)
    {
        (int code, JsonElement result) = await run.EndAsync();
        Assert.That((code, result.GetProperty("verdict").GetString()), Is.EqualTo((2, "could_not_tell")), result.ToString());
        return result.GetProperty("problems").EnumerateArray().Single().GetString();
    }
}
