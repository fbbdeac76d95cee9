using NUnit.Framework;
using Raft.Jepsen.Simulation;
using Raft.Jepsen.Simulation.Nodes;

namespace NexaLoak.Tests.Simulation;

/// <summary>Real nodes in virtual time.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class NodeSimulationTests
{
    private const long Duration = 60 * NodeWorld.Second;

    [Test]
    [Long]
    public void Seeds_pass_and_meet_every_situation()
    {
        NodeRun[] runs = [.. Enumerable.Range(0, 100).Select(seed => new NodeRun((ulong)seed, NodeMutant.None))];

        string[] failures = [.. runs.Select(run => run.Run(Duration)).Where(result => result.Failure is not null).Select(Describe)];

        Assert.That(failures, Is.Empty);
        Assert.That(Enum.GetValues<NodeOccurrence>().Where(occurrence => runs.All(run => run.Occurrences[(int)occurrence] == 0)), Is.Empty);
    }

    [Test]
    [Long]
    public void A_rebuilt_replica_is_not_judged_by_its_former_checksum() =>
        Assert.That(new NodeRun(6_003_324, NodeMutant.None).Run(Duration).Failure, Is.Null);

    [Test]
    [Long]
    public void Slow_snapshots_do_not_prolong_a_call_that_waits_for_the_disk() =>
        Assert.That(new NodeRun(8_002_387, NodeMutant.None).Run(Duration).Failure, Is.Null);

    [Test]
    [Long]
    public void A_committed_change_ends_before_the_next_one_is_appended() =>
        Assert.That(new NodeRun(9_200_451, NodeMutant.None).Run(Duration).Failure, Is.Null);

    [Test]
    [Long]
    public void A_starting_replica_that_is_slower_than_the_comparisons_is_admitted() =>
        Assert.That(new NodeRun(31_001_365, NodeMutant.None).Run(Duration).Failure, Is.Null);

    [Test]
    [Long]
    public void A_call_that_waits_for_a_comparison_times_out([Values(32_001_012, 911_370)] int seed) =>
        Assert.That(new NodeRun((ulong)seed, NodeMutant.None).Run(Duration).Failure, Is.Null);

    [Test]
    [Long]
    public void A_node_that_learns_of_its_removal_during_a_later_change_hands_over_its_groups() =>
        Assert.That(new NodeRun(90_778_543, NodeMutant.None).Run(Duration).Failure, Is.Null);

    private static IEnumerable<int> ReplayedSeeds => Enumerable.Range(0, SeedCount.Of(4));

    [TestCaseSource(nameof(ReplayedSeeds))]
    public void A_seed_replays_identically(int seed)
    {
        SimulationResult Run() => new NodeRun((ulong)seed, NodeMutant.None).Run(Duration / 2);
        SimulationResult first = Run();
        Assert.That(Run(), Is.EqualTo(first));
    }

    [TestCase(NodeMutant.ClusterIdDropped, "N1 |N3 |N4 |N9 ")]
    [TestCase(NodeMutant.StorageIdReused, "N1 |N3 |N4 ")]
    [TestCase(NodeMutant.RestoreReusesIndexes, "N3 ")]
    [TestCase(NodeMutant.SequencesRepeat, "N3 ")]
    [TestCase(NodeMutant.ClientClockTrusted, "N5 ")]
    [TestCase(NodeMutant.LeaderClockTrusted, "N5 ")]
    [TestCase(NodeMutant.LeaseAssumed, "N4 ")]
    [TestCase(NodeMutant.DuplicateForwardApplied, "N2 ")]
    [TestCase(NodeMutant.StateRecordDropped, "N23 ")]
    [TestCase(NodeMutant.VersionsNotCompared, "N23 |N24 ")]
    [TestCase(NodeMutant.CopyCounted, "N25 ")]
    [Long]
    public void A_disabled_safeguard_is_found(NodeMutant mutant, string property)
    {
        // A search first tries the seed that has found its fault before.
        int likely = mutant switch
        {
            NodeMutant.ClusterIdDropped => 18,
            NodeMutant.StorageIdReused => 2,
            NodeMutant.RestoreReusesIndexes => 2,
            NodeMutant.SequencesRepeat => 23,
            NodeMutant.ClientClockTrusted => 9,
            NodeMutant.LeaderClockTrusted => 31,
            NodeMutant.LeaseAssumed => 125,
            NodeMutant.StateRecordDropped => 46,
            NodeMutant.VersionsNotCompared => 19,
            NodeMutant.CopyCounted => 4,
            _ => 0,
        };
        SimulationResult? found = Enumerable.Range(0, 2_000).OrderBy(seed => seed != likely)
            .Select(seed => new NodeRun((ulong)seed, mutant).Run(Duration))
            .FirstOrDefault(result => result.Failure is not null);

        Assert.That(found?.Failure?.Property, Does.Match($"^({property})"), found is null ? "no seed failed" : Describe(found));
    }

    private static string Describe(SimulationResult result) => $"seed {result.Seed}: {result.Failure?.Message}";
}
