using NUnit.Framework;
using Raft.Jepsen.Simulation;
using Raft.Jepsen.Simulation.Groups;

namespace NexaLoak.Tests.Simulation.Groups;

/// <summary>Groups on one transport keep every property, each planted bug is found, and a seed does the same thing twice.</summary>
[Parallelizable(ParallelScope.All)]
[Slow]
internal sealed class GroupsSimulationTests
{
    private const int Groups = 20;
    private const long TenSeconds = 10_000_000;

    private static IEnumerable<string> AllMutants => GroupsMutantCatalog.All.Select(mutant => mutant.Name);

    [Test]
    [Long]
    public void Groups_on_one_transport_keep_every_property_and_meet_every_situation()
    {
        GroupsCampaign campaign = Run(GroupsMutant.None, start: 0, seeds: 40);
        Assert.That(campaign.Failures.Select(failure => $"seed {failure.Seed}: {failure.Failure!.Message}"), Is.Empty);
        Assert.That(Enum.GetValues<GroupsOccurrence>().Where(occurrence => campaign.OccurrencesOf(occurrence) < 10), Is.Empty);
    }

    [TestCaseSource(nameof(AllMutants))]
    [Long]
    public void A_bug_planted_among_groups_is_found(string name)
    {
        GroupsMutant mutant = GroupsMutantCatalog.Find(name)!;
        var campaign = new GroupsCampaign(new GroupsOptions(Groups, TenSeconds, mutant));
        SimulationResult? found = campaign.Run(start: 0, seeds: 100, threads: 1).FirstOrDefault(result => result.Failure is not null);
        Assert.That(found, Is.Not.Null);
        Assert.That(mutant.IsFoundBy(found!), Is.True, found!.Failure!.Message);
    }

    [Test]
    [Long]
    public void The_same_seed_gives_the_same_run_on_any_number_of_threads_and_another_seed_another()
    {
        GroupsCampaign first = Run(GroupsMutant.None, start: 7000, seeds: 4, threads: 2);
        GroupsCampaign second = Run(GroupsMutant.None, start: 7000, seeds: 4);
        GroupsCampaign other = Run(GroupsMutant.None, start: 7001, seeds: 4);
        Assert.That((second.TraceHash, second.Steps), Is.EqualTo((first.TraceHash, first.Steps)));
        Assert.That(other.TraceHash, Is.Not.EqualTo(first.TraceHash));
    }

    private static GroupsCampaign Run(GroupsMutant mutant, ulong start, long seeds, int threads = 1)
    {
        var campaign = new GroupsCampaign(new GroupsOptions(Groups, TenSeconds, mutant));
        Assert.That(campaign.Run(start, seeds, threads).Count(), Is.EqualTo(seeds));
        return campaign;
    }
}
