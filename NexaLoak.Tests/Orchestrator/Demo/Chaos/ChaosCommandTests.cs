using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Demo;
using NexaLoak.Orchestrator.Demo.Chaos;
using NexaLoak.Orchestrator.Demo.Processes;
using NexaLoak.Orchestrator.Demo.Scenarios;
using NexaLoak.Tests.Orchestrator.Commands;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Demo.Chaos;

public sealed class ChaosCommandTests
{
    [TestCase("--scenario chaos --seed seven", "'seven' for --seed is not a number from 0 to 2147483647.")]
    [TestCase("--scenario chaos --seed -1", "'-1' for --seed is not a number from 0 to 2147483647.")]
    [TestCase("--scenario chaos --seed 2147483648", "'2147483648' for --seed is not a number from 0 to 2147483647.")]
    [TestCase("--scenario chaos --time 10", "'10' for --time is not a duration. Use a value such as 30s, 5m or 1h.")]
    [TestCase("--scenario chaos --time 29s", "'29s' for --time is out of range for --scenario chaos. Use 30s to 6h.")]
    [TestCase("--scenario chaos --time 7h", "'7h' for --time is out of range for --scenario chaos. Use 30s to 6h.")]
    [TestCase("--scenario everything --seed 1", "--seed needs --scenario chaos.")]
    [TestCase("--scenario chaos --from ", "'' for --from is not a directory.")]
    [TestCase("--scenario chaos --out ", "'' for --out is not a directory.")]
    [TestCase("--scenario chaos --out /dev/null", "'/dev/null' for --out is not a directory.")]
    [TestCase("--out charts", "--out needs --scenario chaos.")]
    [TestCase("--scenario chaos --seed 0 --time 30s --xray --from build --out charts --once --json", null)]
    public void Bad_input_gets_its_cause_and_remedy(string arguments, string? error)
    {
        string? first = InProcessCli.Parse(["demo", .. arguments.Split(' ')], result =>
            result.Errors is [var one, ..] ? one.Message : null
        );

        Assert.That(first, Is.EqualTo(error));
    }

    [Test]
    [Platform("Linux")]
    public void A_build_that_is_not_executable_is_refused()
    {
        using var folder = new TemporaryFolder();
        File.WriteAllText(folder.File("nexaloak"), "");

        Assert.That(() => OwnProgram.In(folder.FullName), Throws.Exception.With.Message.Contains("is not executable. Run: chmod +x"));
    }

    [Test]
    public void The_scenario_is_not_part_of_all()
    {
        Assert.That(ScenarioCatalog.Names, Does.Contain("chaos"));
        Assert.That(ScenarioCatalog.Find(ScenarioCatalog.All).Select(scenario => scenario.Name), Does.Not.Contain("chaos"));
    }

    [TestCase("")]
    [TestCase("Seed 1 failed recovers.")]
    [Platform("Linux")]
    public void A_write_error_is_reported_together_with_a_failed_verdict(string failure)
    {
        using var folder = new TemporaryFolder();
        File.CreateSymbolicLink(folder.File("chaos-1.log"), "/dev/full");
        using var files = ChaosFiles.Create(folder.FullName, 1);
        files.Log(0, "n1", "started");

        Assert.That(
            () => files.RequireWrittenAsync(failure.Length == 0 ? Task.CompletedTask : Task.FromException(new DemoException(failure))),
            Throws.TypeOf<DemoException>().With.Message.StartsWith($"{failure} The chart or the log is incomplete".TrimStart())
        );
    }

    [Test]
    public void An_output_directory_that_cannot_be_created_is_refused()
    {
        using var folder = new TemporaryFolder();
        File.WriteAllText(folder.File("taken"), "");

        Assert.That(
            () => ChaosFiles.Create(folder.File("taken"), 1),
            Throws.TypeOf<OperatorException>().With.Message.EndsWith("with --out.")
        );
    }
}
