using NexaLoak.Orchestrator.Api;
using NexaLoak.Tests.Simulation.Fleet;
using NUnit.Framework;

namespace NexaLoak.Tests.Simulation.Blocks;

/// <summary>A freeze of all TCP against a plain fleet, in virtual time.</summary>
[Slow]
internal sealed class FreezeSimulationTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly Block FrozenTcp = new(BlockKind.FreezeAll, Network: 0, At: default, 3 * Hour, Pick: 6);

    [Test]
    [Long]
    public void Apps_leave_a_lasting_freeze_and_probes_bypass_the_nodes_after_it([Values(1, 2, 3)] int servers)
    {
        using var run = new BlockRun(new BlockScenario(Seed: 1, servers, BlockScenario.Setup.Plain));

        Assert.That(Freeze(run).TotalMinutes, Is.AtMost(2), run.Timeline);
        Assert.That(run.Run(2 * Hour, () => !run.AreAllOnline), Is.EqualTo(2 * Hour), run.Timeline);
        Assert.That(ProblemsOf(run), Has.One.Contain("stall on own1"));
        Assert.That(run.World.Records, Has.Count.EqualTo(servers));

        // Apps return to their first server, so the others wait a day for a probe that passes.
        run.Run(2 * Hour);
        Assert.That(ProblemsOf(run), Has.None.Contain("stall"));
        run.Run(48 * Hour);
        Assert.That(run.World.Servers.Select(server => server.Process!.Get<FreezeModel>().IsRelayed), Has.All.False);
    }

    [Test]
    public void Apps_leave_a_freeze_without_a_leader()
    {
        using var run = new BlockRun(new BlockScenario(Seed: 1, Servers: 3, BlockScenario.Setup.Plain));
        run.World.Servers.ForEach(server => server.Faults.Begin(FaultKind.Partition));
        run.Run(Hour / 6);

        Assert.That(Freeze(run).TotalMinutes, Is.AtMost(2), run.Timeline);
        Assert.That(run.World.Log.Leader, Is.Null);
    }

    /// <returns>How long the apps were offline.</returns>
    private static TimeSpan Freeze(BlockRun run)
    {
        CensorCampaign.Begin(run.World, FrozenTcp);
        Assert.That(run.Run(Hour, () => !run.AreAllOnline), Is.LessThan(Hour), "pages stall at first");
        return run.Run(Hour, () => run.AreAllOnline);
    }

    private static string[] ProblemsOf(BlockRun run) =>
        [.. run.Leader.Get<StatusReader>().Summarize().Problems.Select(problem => problem.Headline)];
}
