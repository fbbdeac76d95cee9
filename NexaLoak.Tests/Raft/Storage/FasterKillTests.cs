using System.Globalization;
using NUnit.Framework;
using Raft.Core.Log;
using Raft.Core.Storage;
using Raft.Core.Storage.Conformance;
using Raft.Storage.Faster;

namespace NexaLoak.Tests.Storage;

/// <summary>A process that is killed loses nothing that it had been told is durable.</summary>
[TestFixture]
[Platform("Linux")]
[Slow]
public sealed class FasterKillTests
{
    [Test]
    public async Task Nothing_reported_durable_is_lost_when_the_process_is_killed()
    {
        using var directory = new TempDirectory();
        string data = Path.Combine(directory.Path, "data");
        for (int round = 1; round <= SeedCount.Of(4); round++)
        {
            ulong durable = await WriteAndKill(data, writes: 100 * round);
            string copy = Path.Combine(directory.Path, $"copy{round}");
            TempDirectory.Copy(data, copy);
            await Check(copy, durable, (ulong)round);
        }
    }

    private static async Task<ulong> WriteAndKill(string data, int writes)
    {
        using ProgramRun writer = StorageWriterProcess.Start(data);
        await Eventually.Holds(() => writer.HasExited || writer.Output.Count >= writes, "the writer has written");
        writer.Kill();
        ProgramResult result = await writer.WaitAsync();
        Assert.That(result.ExitCode, Is.EqualTo(128 + 9), result.ErrorText);

        // The last line may have been cut by the kill.
        return result.Output.Max(line => ulong.Parse(line, CultureInfo.InvariantCulture));
    }

    private static async Task Check(string data, ulong durable, ulong term)
    {
        await using var session = new StorageSession(FasterRaftStorage.Open(StorageWriterProcess.OptionsFor(data)));
        RecoveredState state = session.Storage.Recovered;
        Assert.That(state.LastIndex, Is.GreaterThanOrEqualTo(durable));
        Assert.That((state.HardState.Term, state.HardState.Commit), Is.EqualTo((term, state.LastIndex)));
        foreach (Entry entry in session.ReadAll(1, state.LastIndex))
        {
            Assert.That(SampleData.Describe([entry]), Is.EqualTo(SampleData.Describe([StorageWriterProcess.EntryAt(entry.Term, entry.Index)])));
        }
    }
}
