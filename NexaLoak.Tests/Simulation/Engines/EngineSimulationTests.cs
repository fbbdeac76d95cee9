using System.Text.RegularExpressions;
using NUnit.Framework;

namespace NexaLoak.Tests.Simulation.Engines;

/// <summary>Fixed seeds by default. ENGINE_SEEDS and ENGINE_START select a campaign instead.</summary>
[Slow]
[Parallelizable]
internal sealed class EngineSimulationTests
{
    [Test]
    public async Task The_server_keeps_its_invariants_and_recovers()
    {
        int count = CampaignSetting.Read("ENGINE_SEEDS", least: 1) ?? SeedCount.Of(100);

        Assert.That(
            await RunAsync(CampaignSetting.Read("ENGINE_START", least: 0) ?? 1, count),
            Does.EndWith($"{count} of {count} seeds passed\n")
        );
    }

    [Test]
    [Long]
    public async Task A_seed_has_the_same_timeline_in_every_process()
    {
        Assert.That(await ReadAsync(), Is.EqualTo(await ReadAsync()).And.Contain("Applied version 1"));

        // Only the temporary directory differs.
        static async Task<string> ReadAsync() => Regex.Replace(await RunAsync(first: 1, count: 1), @"/\S+", "PATH");
    }

    private static async Task<string> RunAsync(int first, int count) =>
        (await ProgramRun.RunCommandAsync(SimulationProgram.CommandFor(first, count), limit: TimeSpan.FromHours(1))).Require(
            "the simulation"
        );
}
