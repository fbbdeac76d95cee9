using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Processes;
using NUnit.Framework;
using NUnit.Framework.Internal;

namespace NexaLoak.Tests.Orchestrator;

/// <summary>A process that dies in the demo or in a test is reported with its exit code or signal.</summary>
[Platform("Linux")]
internal sealed class ProcessFailureTests
{
    private const string InnerRunVariable = "FAIL_WITH_A_DEAD_PROCESS";

    private static string[] Recorded => ProcessFailuresAttribute.Of(TestExecutionContext.CurrentContext.CurrentTest);

    [TestCase("exit 3", "exit code 3")]
    [TestCase("echo starting; echo the port is in use.; exit 255", "exit code 255. Its last line: the port is in use")]
    [TestCase("kill -KILL $$", "exit code 137 (SIGKILL)")]
    [TestCase("kill -USR1 $$", "exit code 138 (signal 10)")]
    public async Task A_child_that_dies_is_reported_to_the_demo_and_the_test(string script, string status)
    {
        using var failed = new FailedChildren();
        using var launcher = new ChildLauncher();
        await using ChildProcess child = await launcher.StartAsync("n1", ["/bin/sh", "-c", script]);
        await child.Exited;

        string expected = $"n1 (pid {child.Pid}) ended with {status}.";
        Assert.That(failed.Text, Does.Contain(expected));
        Assert.That(Recorded, Has.One.EqualTo(expected));
    }

    [Test]
    public async Task An_end_that_was_asked_for_is_no_failure()
    {
        using var launcher = new ChildLauncher();
        await (await launcher.StartAsync("n1", ["/bin/sleep", "600"])).DisposeAsync();
        ProgramRun.StartCommand("sleep", "600").Dispose();

        Assert.That(Recorded, Is.Empty);
    }

    [Test]
    [Long]
    public async Task A_failed_test_names_its_dead_process()
    {
        if (Environment.GetEnvironmentVariable(InnerRunVariable) is not null)
        {
            using ProgramRun server = ProgramRun.StartCommand("sh", "-c", "kill -KILL $$");
            await Eventually.Holds(() => server.HasExited, "the server dies");
            Assert.Fail("The server does not answer.");
        }

        string[] test = ["dotnet", "test", GetType().Assembly.Location, "--filter", TestContext.CurrentContext.Test.FullName];
        ProgramResult inner = await ProgramRun.RunCommandAsync([$"{InnerRunVariable}=1", .. test]);

        Assert.That(inner.AllText, Does.Contain("The server does not answer.").And.Contain("$$ ended with exit code 137 (signal 9)."));
    }
}
