using Microsoft.Extensions.Logging.Abstractions;
using NUnit.Framework;
using Raft.Core.Log;
using Raft.Core.Storage.Conformance;
using Raft.Storage.Faster;

namespace NexaLoak.Tests.Storage;

/// <summary>Entries and commit records that end at every possible distance from the end of a page.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class PageBoundaryTests
{
    [Test]
    public async Task Writes_that_end_near_the_end_of_a_page_are_stored([Values(2, 4)] int memoryPages, [Values(1, 5)] int entriesPerWrite)
    {
        var options = new FasterStorageOptions
        {
            Directory = "/simulated",
            PageBytes = 4 << 10,
            MemoryBytes = memoryPages * (4 << 10),
            SegmentBytes = 8 << 10,
        };
        for (int size = options.MaxPayloadBytes - 400; size <= options.MaxPayloadBytes; size += 4)
        {
            var disk = new SimulatedDisk();
            Entry[] entries =
            [
                .. Enumerable.Range(1, 2 * entriesPerWrite).Select(i => new Entry(1, (ulong)i, EntryType.Command, new byte[size])),
            ];
            await using (var session = new StorageSession(FasterRaftStorage.OpenOn(disk, options, NullLogger.Instance)))
            {
                await session.AppendAsync(entries[..entriesPerWrite]);
                await session.AppendAsync(entries[entriesPerWrite..]);
            }

            await using var reopened = new StorageSession(FasterRaftStorage.OpenOn(disk, options, NullLogger.Instance));
            Assert.That(
                reopened.ReadAll(1, (ulong)entries.Length).Select(entry => entry.Payload.Length),
                Has.Exactly(entries.Length).EqualTo(size)
            );
        }
    }
}
