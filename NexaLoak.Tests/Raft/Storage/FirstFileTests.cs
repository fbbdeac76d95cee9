using Microsoft.Extensions.Logging.Abstractions;
using NUnit.Framework;
using Raft.Core.Log;
using Raft.Core.Storage.Conformance;
using Raft.Storage.Faster;

namespace NexaLoak.Tests.Storage;

/// <summary>A new log's first file is filled with zeros while it is in use.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class FirstFileTests
{
    private static readonly FasterStorageOptions Options = FasterStorageOptions.ForGroups("/simulated") with { SegmentBytes = 1 << 20 };

    [TestCase(1, 100)]
    [TestCase(3, 30_000)]
    [TestCase(8, 20_000)]
    public async Task A_power_cut_after_any_commit_loses_no_entry(int entriesPerCommit, int size)
    {
        using var disk = new SimulatedDisk();
        var random = new Random(size);
        List<Entry> written = [];
        await using StorageSession session = Open(disk);
        for (int commit = 0; commit < 18; commit++)
        {
            Entry[] entries = SampleData.Entries(term: 1, from: (ulong)written.Count + 1, entriesPerCommit, size);
            await session.AppendAsync(entries);
            written.AddRange(entries);

            await using StorageSession recovered = Open(disk.AfterPowerCut(random));
            Assert.That(SampleData.Describe(recovered.ReadAll(1, recovered.Recovered.LastIndex)), Is.EqualTo(SampleData.Describe(written)));
        }
    }

    [Test]
    public async Task The_commits_fill_it_to_its_end()
    {
        using var disk = new SimulatedDisk();
        await using StorageSession session = Open(disk);

        // The disk's zeros would look the same as those that the storage writes.
        byte[] content = disk.Files["log.0"].Content;
        content.AsSpan(Options.PageBytes).Fill(1);
        for (ulong index = 1; index <= 16; index++)
        {
            await session.AppendAsync(SampleData.Entry(term: 1, index));
        }

        Assert.That(content.AsSpan(Options.PageBytes).IndexOfAnyExcept((byte)0), Is.EqualTo(-1));
    }

    private static StorageSession Open(SimulatedDisk disk) => new(FasterRaftStorage.OpenOn(disk, Options, NullLogger.Instance));
}
