using NexaLoak.Tests.Node;
using NexaLoak.Tests.Node.Versions;
using NUnit.Framework;
using Raft.Testing;

namespace NexaLoak.Tests.Testing;

[Parallelizable(ParallelScope.All)]
internal sealed class UpdateSimulationTests
{
    private static readonly ClusterSimulation<Notes> Old = new(
        static _ => new(),
        static _ => NodeCluster.Command("a"),
        static notes => notes.Text
    );

    [Test]
    public void A_compatible_version_passes_and_its_commands_follow_the_last_update([Values] bool sessions)
    {
        List<string> log = [];
        Next(NotesV2.Mistake.None, sessions, seeds: 1).RunUpdateFrom(Old, log.Add);

        Assert.That(log, Has.Exactly(3).EndsWith("rolled back"));
        Assert.That(
            log.FindIndex(static line => line.Contains("command \"b\"", StringComparison.Ordinal)),
            Is.GreaterThan(log.FindLastIndex(static line => line.EndsWith("updated", StringComparison.Ordinal)))
        );
    }

    [Test]
    [Long]
    public void Many_seeds_raise_no_false_alarm() =>
        Assert.That(Next(NotesV2.Mistake.None, seeds: 50).RunUpdateFrom(Old).Restores, Is.Positive);

    [Test]
    public void Without_an_update_the_newest_version_is_active()
    {
        List<string> log = [];
        Next(NotesV2.Mistake.None).Replay(1, log.Add);
        Assert.That(log, Has.Some.Contains("command \"b\""));
    }

    [TestCase(NotesV2.Mistake.SameVersion, "checksum")]
    [TestCase(NotesV2.Mistake.CommandNotDeclared, "Unknown command")]
    [TestCase(NotesV2.Mistake.EarlySnapshotFormat, "Unknown format")]
    [TestCase(NotesV2.Mistake.EarlyBehaviour, "query")]
    public void A_mistake_is_found(NotesV2.Mistake mistake, string evidence) =>
        Assert.That(() => Next(mistake).RunUpdateFrom(Old), Throws.TypeOf<SimulationFailedException>().With.Message.Contains(evidence));

    private static ClusterSimulation<NotesV2> Next(NotesV2.Mistake mistake, bool sessions = true, int seeds = 3) =>
        new(_ => new(mistake), static random => NodeCluster.Command(random.Next(3) == 0 ? "b" : "a"), static notes => notes.Text)
        {
            Seeds = seeds,
            UseSessions = sessions,
            UseChildProcesses = false,
        };
}
