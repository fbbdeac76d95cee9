using System.Text.Json;
using System.Xml.Linq;
using NexaLoak.Orchestrator.Demo.Chaos.World;
using NexaLoak.Tests.Acceptance;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Demo.Chaos;

[FaultCampaign]
public sealed class ChaosRunTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(15);

    [SetUp]
    public void RequireRoot() => Prerequisites.Root();

    [Test]
    public async Task A_short_run_passes_every_verdict_and_draws_its_faults()
    {
        using var folder = new TemporaryFolder();
        using ProgramRun run = ProgramRun.Start(
            "demo",
            "--scenario",
            "chaos",
            "--time",
            "2m",
            "--once",
            "--json",
            "--out",
            folder.FullName
        );

        ProgramResult result = await run.WaitAsync(Limit);

        result.Require();
        JsonElement report = result
            .Output.Select(line => JsonElement.Parse(line))
            .Single(one => one.GetProperty("event").ValueEquals("chaos"));
        Assert.That(
            report.GetProperty("verdicts").EnumerateArray().Count(verdict => verdict.GetProperty("ok").GetBoolean()),
            Is.EqualTo(9)
        );
        Assert.That(XDocument.Load(report.GetProperty("chart").GetString()!).Root!.Value, Does.Contain("full-disk"));

        // The scenario leaves out what needs a missing program. Such a run is checked above, but does not count as a pass.
        Prerequisites.Program("xray");
        Prerequisites.Program("sing-box");
        Prerequisites.Program("sshd");
        Prerequisites.Require(ChaosFleet.FakeTime is not null, "libfaketime");
    }

    [Test]
    public async Task Ctrl_C_during_a_fault_ends_every_process_and_leaves_only_the_chart_and_the_log()
    {
        using var folder = new TemporaryFolder();
        using ProgramRun run = ProgramRun.Start("demo", "--scenario", "chaos", "--seed", "2", "--once", "--json", "--out", folder.FullName);
        await Eventually.Holds(() => run.HasExited || run.Output.Any(line => line.Contains("\"fault\"")), "a fault has started", Limit);

        int demo = int.Parse(await File.ReadAllTextAsync($"/proc/{run.Pid}/task/{run.Pid}/children"), provider: null);
        await ProgramRun.SignalAsync(run.Pid, "INT");
        ProgramResult result = await run.WaitAsync(Limit);

        Assert.That(result.ExitCode, Is.EqualTo(1), result.ErrorText);
        Assert.That(result.Output[^1], Does.Contain("The demo was stopped"));
        Assert.That(XDocument.Load(folder.File("chaos-2.svg")).Root!.Value, Does.Contain("n1 pages"));
        Assert.That(Directory.Exists($"/proc/{demo}"), Is.False, "The kernel ends all processes of a PID namespace with the first one.");
        Assert.That(Directory.Exists("/dev/shm/fleet") || File.Exists("/run/netns/n1"), Is.False);
    }
}
