using NUnit.Framework;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The fleet against a censor. FLEET_SEEDS, FLEET_START and FLEET_DAYS select a campaign instead of the fixed seeds.</summary>
[Slow]
internal sealed class CensorSimulationTests
{
    private const int FixedSeeds = 8;
    private const int DescribedFailures = 3;
    private const double RequiredAccuracy = 0.99;

    [Test]
    [Long]
    public void A_fleet_whose_addresses_are_all_blocked_recovers_and_a_shutdown_costs_nothing([Values(1, 3)] int networks)
    {
        var shutdown = new Block(BlockKind.Shutdown, Network: 0, TimeSpan.FromHours(26), TimeSpan.FromHours(4), Pick: 0);
        Block all = shutdown with { Kind = BlockKind.AllAddresses, At = TimeSpan.FromHours(32) };
        string[] observers = [.. Enumerable.Repeat(InsideObserver.Url, networks)];

        (FleetResult result, DiagnosisCheck check) = new CensorCampaign(
            new FleetScenario(1, 2, 4),
            observers,
            false,
            [shutdown, all]
        ).Run();

        Assert.That(result.Violation, Is.Null, result.Describe());

        // The four servers fill two ranges, so only the shutdown has a cause that the observer can tell.
        Assert.That(check.Episodes.Values, Has.Count.EqualTo(1).And.All.Null);
        Assert.That(check.RepairedFleets, Is.EqualTo(1));
    }

    [Test]
    [Nightly]
    public void The_diagnosis_is_right_and_the_costs_are_limited()
    {
        int? seeds = CampaignSetting.Read("FLEET_SEEDS", 1);
        int start = CampaignSetting.Read("FLEET_START", 0) ?? 1;
        int days = CampaignSetting.Read("FLEET_DAYS", 1) ?? 30;
        List<string> failures = [];
        List<(BlockKind Kind, string? Error)> episodes = [];
        HashSet<string> seen = [];
        (int repaired, int mostServers, int hidden) = (0, 0, 0);
        foreach (int seed in Enumerable.Range(start, seeds ?? FixedSeeds))
        {
            (FleetResult result, DiagnosisCheck check) = CensorCampaign.Draw(seed, days).Run();
            episodes.AddRange(check.Episodes.Select(one => (one.Key.Kind, one.Value is null ? null : $"Seed {seed}, {one.Value}")));
            seen.UnionWith(result.Seen);
            hidden += check.HiddenEnds.Count;
            (repaired, mostServers) = (repaired + check.RepairedFleets, Math.Max(mostServers, check.MostServersInADay));
            if (result.Violation is not null)
            {
                failures.Add(result.Describe(failures.Count < DescribedFailures ? 40 : 0));
            }
        }

        foreach (IGrouping<BlockKind, string?> kind in episodes.GroupBy(one => one.Kind, one => one.Error).OrderBy(kind => kind.Key))
        {
            TestContext.Out.WriteLine($"{kind.Key}: {kind.Count(error => error is null)} of {kind.Count()} right.");
        }

        string[] wrong = [.. episodes.Select(one => one.Error).OfType<string>()];
        TestContext.Out.WriteLine($"{wrong.Length} of {episodes.Count} episodes were wrong.\n{string.Join('\n', wrong)}");
        TestContext.Out.WriteLine($"In {hidden}, a blocked port hid the end of a ban, which no observer could see.");
        TestContext.Out.WriteLine(
            $"{repaired} blocks of all addresses had to be repaired. At most {mostServers} servers were rented in a day."
        );
        Assert.That(failures, Has.Count.Zero, string.Join("\n\n", failures));
        Assert.That(1 - ((double)wrong.Length / episodes.Count), Is.AtLeast(RequiredAccuracy));
        if (seeds is null)
        {
            Assert.That(Enum.GetValues<BlockKind>().Select(kind => $"block {kind}").Except(seen), Is.Empty);
        }
    }
}
