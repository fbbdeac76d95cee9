using NUnit.Framework;
using Raft.Testing;
using static NexaLoak.Tests.Testing.FileLocks;
using static Raft.Testing.SimulationFailureKind;

namespace NexaLoak.Tests.Testing;

/// <summary>The testing package on bugs in batches, retries and on-disk state.</summary>
internal sealed class BatchBugTests
{
    private static readonly int Seeds = CampaignSetting.Read("RAFT_TESTING_SEEDS", 1) ?? SeedCount.Of(3);

    [TestCase(Bug.TokenRebuiltFromLiveLocks, IncorrectResume, "A restart changes the state: what OpenAsync loads")]
    [TestCase(Bug.LateCapture, IncompleteSnapshot, "Commands after Capture change the snapshot")]
    [TestCase(Bug.CleanupOncePerBatch, DivergedReplicas, "The results depend on batch boundaries")]
    [TestCase(Bug.ClockReadBeforeLoop, DivergedReplicas, "The results depend on the LogClock at the start or end of a batch")]
    [TestCase(Bug.ClockReadAfterReadAll, DivergedReplicas, "The results depend on the LogClock at the start or end of a batch")]
    [TestCase(Bug.EmptyBatchNotStored, IncorrectResume, "ApplyAsync does not store the position of a batch without commands")]
    [TestCase(Bug.RestoreKeepsPosition, IncorrectResume, "RestoreAsync does not store the position")]
    [TestCase(Bug.RestoreKeepsMetadata, IncorrectResume, "RestoreAsync does not store the position")]
    [TestCase(Bug.RetryKeepsCounter, DivergedReplicas, "The results change when ApplyAsync reads a batch again")]
    [Long]
    public void The_default_settings_find_a_bug_and_the_headline_names_it(Bug bug, SimulationFailureKind kind, string headline)
    {
        var simulation = new ClusterSimulation<FileLocks>(context => new(context, bug), NextCommand, static locks => locks.Describe());

        SimulationFailedException failure = Assert.Throws<SimulationFailedException>(() => simulation.Run())!;

        TestContext.Out.WriteLine(failure.Message);
        Assert.That(failure.Message, Does.StartWith($"{kind}: {headline}"));
    }

    [Test]
    public void A_correct_machine_that_retries_and_whose_query_reads_the_log_clock_passes(
        [Values(Bug.None, Bug.NoneWithReadAll)] Bug bug,
        [Values] bool useSessions
    )
    {
        SimulationReport report = new ClusterSimulation<FileLocks>(
            context => new(context, bug),
            NextCommand,
            static locks => locks.Describe()
        )
        {
            Seeds = Seeds,
            UseSessions = useSessions,
            UseChildProcesses = false,
        }.Run();

        Assert.That(new[] { report.Commands, report.Crashes, report.Restores }, Has.All.Positive);
    }
}
