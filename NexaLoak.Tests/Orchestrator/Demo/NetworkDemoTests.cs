using System.Text.Json;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Demo;

/// <summary>Scenarios with networks of their own, which get in nobody's way. Those that promise times are commands: docs/benchmarks.md names them.</summary>
[Parallelizable]
[RealFleet]
public sealed class NetworkDemoTests
{
    [Test]
    [Long]
    public async Task A_scenario_ends_well_and_without_root_says_what_it_needs()
    {
        using ProgramRun run = ProgramRun.Start("demo", "--scenario", "guests", "--once", "--json");
        ProgramResult result = await run.WaitAsync(TimeSpan.FromMinutes(5));
        string said = result.AllText;
        if (Environment.IsPrivilegedProcess)
        {
            Assert.That(JsonElement.Parse(result.Output[^1]).GetProperty("ok").GetBoolean(), Is.True, said);
        }
        else
        {
            Assert.That(said, Does.Contain("which requires root. Run it with sudo."));
        }

        Prerequisites.Root();
    }
}
