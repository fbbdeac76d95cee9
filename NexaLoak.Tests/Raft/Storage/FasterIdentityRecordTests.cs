using NUnit.Framework;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node.Recovery;
using Raft.Core.Storage;
using Raft.Storage.Faster;

namespace NexaLoak.Tests.Storage;

/// <summary>The storage ID and the identity record of a data directory.</summary>
[Platform("Linux")]
[Parallelizable(ParallelScope.All)]
internal sealed class FasterIdentityRecordTests
{
    [Test]
    public async Task Both_survive_a_restart_and_another_directory_has_another_id()
    {
        using var folder = new TemporaryFolder();
        ulong id = await SeedAsync(folder.File("one"));

        await using FasterRaftStorage again = Open(folder.File("one"));

        Assert.That(again.StorageId, Is.EqualTo(id).And.Not.Zero.And.Not.EqualTo(await SeedAsync(folder.File("other"))));
        Assert.That(again.Recovered.Identity.IsEmpty, Is.False);
    }

    [Test]
    public async Task A_damaged_record_is_refused_with_the_file_and_the_remedy([Values(0, 3, 6)] int length)
    {
        using var folder = new TemporaryFolder();
        await SeedAsync(folder.FullName);
        string file = folder.File("identity");
        await File.WriteAllBytesAsync(file, (await File.ReadAllBytesAsync(file))[..length]);

        Assert.That(
            () => Open(folder.FullName),
            Throws.TypeOf<StorageCorruptedException>().With.Message.Contains(file).And.Message.Contains("Empty the data directory")
                .And.Message.Contains("copy"));
    }

    private static FasterRaftStorage Open(string directory) => FasterRaftStorage.Open(new FasterStorageOptions { Directory = directory });

    private static async Task<ulong> SeedAsync(string directory)
    {
        await using FasterRaftStorage storage = Open(directory);
        await StateSeed.WriteAsync(storage, new LogId(2, 2), new ClusterConfiguration([new NodeId(1)]), content => content.WriteByte(1));
        return storage.StorageId;
    }
}
