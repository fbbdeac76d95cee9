using NUnit.Framework;
using Raft.Storage.Faster;

namespace NexaLoak.Tests.Storage;

/// <summary>The file with the checksums that a node must reproduce.</summary>
[Platform("Linux")]
[Parallelizable(ParallelScope.All)]
internal sealed class FasterStateRecordTests
{
    [Test]
    public async Task The_newest_record_is_in_the_file_before_the_storage_closes()
    {
        using var folder = new TemporaryFolder();
        byte[] atKill;
        await using (FasterRaftStorage storage = Open(folder))
        {
            storage.WriteStateRecord("a longer record"u8);
            storage.WriteStateRecord("newest"u8);
            atKill = await File.ReadAllBytesAsync(folder.File("state-record"));
        }

        await File.WriteAllBytesAsync(folder.File("state-record"), atKill);
        await using FasterRaftStorage again = Open(folder);
        Assert.That(again.Recovered.StateRecord.ToArray(), Is.EqualTo("newest"u8.ToArray()));
    }

    [Test]
    public async Task A_torn_record_counts_as_none([Values(0, 5, 10)] int length)
    {
        using var folder = new TemporaryFolder();
        await using (FasterRaftStorage storage = Open(folder))
        {
            storage.WriteStateRecord("record"u8);
        }

        string file = folder.File("state-record");
        await File.WriteAllBytesAsync(file, (await File.ReadAllBytesAsync(file))[..length]);
        await using FasterRaftStorage again = Open(folder);
        Assert.That(again.Recovered.StateRecord.IsEmpty);
    }

    private static FasterRaftStorage Open(TemporaryFolder folder) =>
        FasterRaftStorage.Open(new FasterStorageOptions { Directory = folder.FullName });
}
