using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Simulation.Fleet;
using NUnit.Framework;
using Setup = NexaLoak.Tests.Simulation.Blocks.BlockScenario.Setup;

namespace NexaLoak.Tests.Simulation.Blocks;

/// <summary>How much of the time users load pages during a censor's blocks. FLEET_SEEDS, FLEET_START and FLEET_DAYS size it.</summary>
[Slow]
internal sealed class BlockScoreTests
{
    private const int FixedSeeds = 4;
    private const int Days = 6;

    [Long]
    [TestCase(Setup.Plain, 0.3)]
    [TestCase(Setup.EntryServer, 0.95, Category = "Nightly")]
    [TestCase(Setup.GlobalpingAndSpares, 0.6, Category = "Nightly")]
    [TestCase(Setup.GlobalpingAndProvider, 0.8, Category = "Nightly")]
    public void Users_load_pages_and_nothing_is_wasted(Setup equipment, double minimum)
    {
        var score = new BlockScore();
        List<string> failures = [];
        (int blocks, int rented, int overQuota) = (0, 0, 0);
        foreach (
            int seed in Enumerable.Range(CampaignSetting.Read("FLEET_START", 0) ?? 1, CampaignSetting.Read("FLEET_SEEDS", 1) ?? FixedSeeds)
        )
        {
            var campaign = CensorCampaign.Draw(seed, CampaignSetting.Read("FLEET_DAYS", 2) ?? Days);
            using var run = new BlockRun(BlockScenario.For(campaign, equipment), score);
            Play(campaign, run);
            failures.AddRange(run.World.Violation is null ? [] : [run.Timeline]);
            blocks += campaign.Blocks.Count(block => block.Cause != BlockCause.None);
            rented += run.World.Fleet.Incidents.Count(incident => incident.Kind == IncidentKind.Rented);
            overQuota += Math.Min(1, run.Globalping.Service.Refusals);
        }

        TestContext.Out.WriteLine($"{equipment}: {blocks} blocks, {rented} servers rented, {overQuota} seeds ran out of quota.\n{score}");
        Assert.That(failures, Has.Count.Zero, string.Join("\n\n", failures));
        Assert.That(score[BlockScore.Repairable], Is.AtLeast(minimum));
        Assert.That(score[BlockScore.Unblocked], Is.AtLeast(0.999));
    }

    [Long]
    [TestCase(5035)]
    [TestCase(5094)]
    [TestCase(7042)]
    public void A_block_that_ends_during_a_round_bans_no_server(int seed)
    {
        var campaign = CensorCampaign.Draw(seed, Days);
        using var run = new BlockRun(BlockScenario.For(campaign, Setup.GlobalpingAndProvider));

        Play(campaign, run);

        Assert.That(run.World.Violation, Is.Null, run.Timeline);
    }

    private static void Play(CensorCampaign campaign, BlockRun run)
    {
        World world = run.World;
        foreach (Block block in campaign.Blocks)
        {
            world.After(block.At, () => CensorCampaign.Begin(world, block));
        }

        foreach (Fault election in campaign.Scenario.Faults.Where(fault => fault.Kind == FaultKind.Election))
        {
            world.After(election.At, () => world.Log.Depose());
        }

        run.Run(campaign.Blocks.Max(block => block.At + block.Duration) + TimeSpan.FromHours(2));
    }
}
