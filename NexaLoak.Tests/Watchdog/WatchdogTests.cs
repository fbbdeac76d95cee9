using System.Diagnostics;
using NUnit.Framework;

namespace NexaLoak.Tests.Watchdog;

[Long]
public sealed class WatchdogTests
{
    private const string PidFileVariable = "HUNG_TEST_PID_FILE";

    // A daemon that has left the process tree, and a child without the environment of the run.
    private const string Children = """(setsid sleep 600 & echo $! >"$0"); echo $$ >>"$0"; exec env -i sleep 600""";

    /// <summary>Hangs in the inner run that the test starts.</summary>
    [SetUp]
    public async Task HangOnRequest()
    {
        if (Environment.GetEnvironmentVariable(PidFileVariable) is { } pidFile)
        {
            using Process child = Process.Start("sh", ["-c", Children, pidFile]);
            await child.WaitForExitAsync();
            Assert.Fail("The watchdog did not abort the run.");
        }
    }

    [Test]
    public async Task A_hung_test_is_named_fails_the_run_and_leaves_no_process()
    {
        using var directory = new TempDirectory();
        string pidFile = Path.Combine(directory.Path, "pids"), name = TestContext.CurrentContext.Test.FullName;
        using ProgramRun run = ProgramRun.StartCommand(
            "env", $"{PidFileVariable}={pidFile}", $"{WatchdogAttribute.TimeoutVariable}=8",
            "dotnet", "test", typeof(WatchdogTests).Assembly.Location, "--filter", name, "--logger", "console;verbosity=minimal");

        ProgramResult result = await run.WaitAsync(TimeSpan.FromMinutes(5));

        Assert.That(run.Output.Concat(run.Errors), Has.Some.Contains($"running longest: {name}"));
        Assert.That(run.Errors, Has.Some.Contains($"hung: {name}"));
        Assert.That(result.ExitCode, Is.Not.Zero);
        string[] pids = await File.ReadAllLinesAsync(pidFile);
        Assert.That(pids, Has.Length.EqualTo(2));

        // A zombie keeps its directory in /proc, but has no root directory.
        await Eventually.Holds(() => !pids.Any(static pid => Directory.Exists($"/proc/{pid}/root")), "the processes have exited");
    }
}
