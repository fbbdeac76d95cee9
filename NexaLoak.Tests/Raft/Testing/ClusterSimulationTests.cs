using NUnit.Framework;
using Raft.Core.Log;
using Raft.Core.StateMachine;
using Raft.Testing;
using static Raft.Testing.SimulationFailureKind;

namespace NexaLoak.Tests.Testing;

/// <summary>The testing package. <c>PackageTests</c> covers the bugs that only child processes find.</summary>
internal sealed class ClusterSimulationTests
{
    private static readonly int Seeds = int.TryParse(Environment.GetEnvironmentVariable("RAFT_TESTING_SEEDS"), out int seeds) ? seeds : 3;

    [TestCase(1)]
    [TestCase(3)]
    [TestCase(5)]
    public void A_correct_machine_passes_under_crashes_partitions_and_snapshots(int nodes)
    {
        SimulationReport report = Board(JobBoardBug.None, nodes, static context => new JobBoardModel(context)).Run();

        Assert.That(report.Seeds, Is.EqualTo(Seeds));
        Assert.That(new[] { report.Commands, report.Reads, report.Crashes, report.Partitions, report.Restores }, Has.All.Positive);
    }

    [TestCase(JobBoardBug.ReadsPreciseTime, NondeterministicApply, "a clock")]
    [TestCase(JobBoardBug.ReadsInjectedClock, NondeterministicApply, "reads the wall clock")]
    [TestCase(JobBoardBug.RandomReply, NondeterministicApply, "random numbers")]
    [TestCase(JobBoardBug.RandomHiddenState, NondeterministicApply, "JobBoard._jobs")]
    [TestCase(JobBoardBug.InsertionOrder, NondeterministicApply, "iteration order of JobBoard._jobs")]
    [TestCase(JobBoardBug.CounterNotSaved, IncompleteSnapshot, "JobBoard._lastNumber after Restore: 0")]
    [TestCase(JobBoardBug.RestoreMerges, IncompleteSnapshot, "must replace the entire state")]
    [TestCase(JobBoardBug.CaptureDoesNotCopy, IncompleteSnapshot, "Capture must copy")]
    [TestCase(JobBoardBug.Throws, UnhandledException, "Apply threw InvalidOperationException: planted\n  on command \"job")]
    [TestCase(JobBoardBug.WriteThrows, UnhandledException, "WriteTo threw IOException: planted")]
    [TestCase(JobBoardBug.ChangesPayload, ModifiedCommand, "changed the payload")]
    public void A_bug_is_named_and_its_seed_replays(JobBoardBug bug, SimulationFailureKind kind, string cause)
    {
        SimulationFailedException failure = Fails(Board(bug).Run, kind, cause);

        Assert.That(failure.Message, Does.EndWith($"Replay({failure.Seed})."));
        Assert.That(failure.Message, Has.Length.LessThan(800));
        Fails(() => Board(bug).Replay(failure.Seed), kind, cause);
    }

    [Test]
    public void Only_a_model_finds_a_reply_that_is_wrong_on_every_replica()
    {
        Assert.That(Board(JobBoardBug.WrongReply).Replay(1).Commands, Is.Positive);

        ClusterSimulation<JobBoard> simulation = Board(JobBoardBug.WrongReply, model: static context => new JobBoardModel(context));
        Fails(simulation.Run, NotLinearizable, "reply of the cluster: \"full\"");
    }

    [Test]
    public void A_seed_has_the_same_events_every_time()
    {
        List<string> first = Events(7);
        Assert.That(Events(7), Is.EqualTo(first).And.Some.Contains("restores the snapshot"));
        Assert.That(first, Is.Not.EqualTo(Events(8)));

        static List<string> Events(int seed)
        {
            List<string> events = [];
            Board(JobBoardBug.None).Replay(seed, events.Add);
            return events;
        }
    }

    [Test]
    public void A_durable_machine_resumes_from_its_files_which_are_then_deleted()
    {
        List<string> directories = [];
        SimulationReport report = Counter(FileCounter.Bug.None, directories).Run();

        Assert.That(report.Restores, Is.Positive);
        Assert.That(directories, Is.Not.Unique, "a restarted node keeps its directory");
        Assert.That(directories.Where(Directory.Exists), Is.Empty);
    }

    [TestCase(FileCounter.Bug.SumNotStored, IncorrectResume, "does not belong to the stored position")]
    [TestCase(FileCounter.Bug.FlushDoesNothing, IncorrectResume, "but it had flushed")]
    [TestCase(FileCounter.Bug.CountsBatches, DivergedReplicas, "batch boundaries")]
    public void A_bug_of_a_durable_machine_is_named(FileCounter.Bug bug, SimulationFailureKind kind, string cause) =>
        Fails(Counter(bug, []).Run, kind, cause);

    [Test]
    public void A_machine_without_snapshots_is_rebuilt_from_the_log()
    {
        SimulationReport report = Plain(static _ => [1]).Replay(1);

        Assert.That(report.Commands, Is.Positive);
        Assert.That(report.Restores, Is.Zero);
    }

    [Test]
    public void An_oversized_command_fails_the_run()
    {
        byte[] oversized = new byte[new Raft.Core.Consensus.RaftOptions().MaxEntryBytes + 1];
        Fails(Plain(_ => oversized).Run, NoProgress, "too large");
    }

    [Test]
    public void A_failure_of_the_command_generator_is_reported() =>
        Fails(Plain(static _ => null!).Run, UnhandledException, "The command generator threw");

    [Test]
    public void A_machine_that_a_child_process_cannot_create_gets_a_warning()
    {
        var settings = new Dictionary<string, long> { ["start"] = 5 };
        var simulation = new ClusterSimulation<Tally>(_ => new Tally { Count = settings["start"] }, _ => [1], tally => $"{tally.Count}");

        Assert.That(simulation.Replay(1).Warnings, Has.One.Contains("capture only simple values"));
    }

    [Test]
    public void Invalid_settings_are_refused()
    {
        Assert.That(() => new ClusterSimulation<string>(_ => "", _ => [], text => text), Throws.ArgumentException);
        Assert.That(Board(JobBoardBug.None, nodes: 0).Run, Throws.TypeOf<ArgumentOutOfRangeException>().With.Message.Contains("Nodes"));
    }

    private static SimulationFailedException Fails(Func<SimulationReport> run, SimulationFailureKind kind, string cause)
    {
        SimulationFailedException failure = Assert.Throws<SimulationFailedException>(() => run())!;
        TestContext.Out.WriteLine(failure.Message);
        Assert.That(failure.Kind, Is.EqualTo(kind));
        Assert.That(failure.Message, Does.Contain(cause));
        return failure;
    }

    private static ClusterSimulation<JobBoard> Board(
        JobBoardBug bug,
        int nodes = 3,
        Func<ReplicaContext, ISequentialModel>? model = null
    ) =>
        new(context => new JobBoard(context, bug), JobBoard.NextCommand, static board => board.Describe())
        {
            Seeds = Seeds,
            Nodes = nodes,
            Model = model,
            UseChildProcesses = false,
        };

    private static ClusterSimulation<FileCounter> Counter(FileCounter.Bug bug, List<string> directories)
    {
        return new(Create, static random => [(byte)random.Next(256)], static counter => $"{counter.Sum}")
        {
            Seeds = Seeds,
            UseChildProcesses = false,
        };

        FileCounter Create(ReplicaContext context)
        {
            directories.Add(context.DataDirectory);
            return new FileCounter(context.DataDirectory, bug);
        }
    }

    private static ClusterSimulation<Tally> Plain(Func<Random, byte[]> command) =>
        new(static _ => new Tally(), command, static tally => $"{tally.Count}") { UseChildProcesses = false };

    private sealed class Tally : IStateMachine
    {
        public long Count { get; set; }

        public ReadOnlyMemory<byte> Apply(in Entry entry) => BitConverter.GetBytes(++Count);
    }
}
