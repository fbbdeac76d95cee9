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

    [TestCase(5009, Description = "An operator's restart during the trial of a version")]
    [TestCase(5094, Description = "A full disk during the trial of a config")]
    [TestCase(5287, Description = "The trials of a config and a version at once")]
    [TestCase(5362, Description = "The rollback of a config during the trial of a version")]
    [TestCase(6009, Description = "A lack of CPU during the trial of a version")]
    [TestCase(7726, Description = "A rollout that begins while the engine is starting")]
    [TestCase(9133, Description = "An unrelated crash during the trial of a stable config")]
    [TestCase(14142, Description = "Another installation just as the trial of a version begins")]
    [Long]
    public async Task A_failed_trial_is_reverted_whatever_overlaps_it(int seed) =>
        Assert.That(await RunAsync(seed, count: 1), Does.EndWith("1 of 1 seeds passed\n"));

    [Test]
    [Long]
    public async Task A_crash_during_a_command_to_HAProxy_counts_as_a_crash() =>
        Assert.That(await RunAsync(first: 9059, count: 1), Does.EndWith("1 of 1 seeds passed\n"));

    [Test]
    [Long]
    public async Task A_restart_on_a_full_disk_lets_no_removed_user_back_in() =>
        Assert.That(await RunAsync(first: 13067, count: 1), Does.EndWith("1 of 1 seeds passed\n"));

    [Test]
    [Long]
    public async Task A_HAProxy_that_is_still_starting_is_adopted() =>
        Assert.That(await RunAsync(first: 13062, count: 1), Does.EndWith("1 of 1 seeds passed\n"));

    [Test]
    [Long]
    public async Task A_seed_has_the_same_timeline_in_every_process()
    {
        string first = await ReadAsync();

        Assert.That(await ReadAsync(), Is.EqualTo(first).And.Contain("Applied version 1"));

        // Only the temporary directory differs.
        static async Task<string> ReadAsync() => Regex.Replace(await RunAsync(first: 1, count: 1), @"/\S+", "PATH");
    }

    private static async Task<string> RunAsync(int first, int count) =>
        (await ProgramRun.RunCommandAsync(SimulationProgram.CommandFor(first, count), limit: TimeSpan.FromHours(1))).Require(
            "the simulation"
        );
}
