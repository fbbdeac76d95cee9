using NUnit.Framework;
using Raft.Storage.Faster.Disk;

namespace NexaLoak.Tests.Storage;

/// <summary>What the file system does with a directory's files.</summary>
[TestFixture]
[Parallelizable(ParallelScope.All)]
public sealed class LocalDiskTests
{
    [Test]
    public void Discarded_bytes_are_zeros_and_the_rest_of_the_file_stays()
    {
        const int discarded = 64 << 10;
        using var directory = new TempDirectory();
        using LocalDisk disk = LocalDisk.Take(directory.Path);
        using IDiskFile file = disk.CreateEmpty("file");
        byte[] content = new byte[2 * discarded];
        new Random(1).NextBytes(content);
        file.Write(0, content);
        file.SyncAll();

        disk.Discard("file", discarded);

        byte[] left = new byte[content.Length];
        file.Read(0, left);
        Assert.That(file.Length, Is.EqualTo(content.Length));
        Assert.That(left.AsSpan(discarded).SequenceEqual(content.AsSpan(discarded)), Is.True, "what was not given back is as it was");
        bool isChanged = !left.AsSpan(0, discarded).SequenceEqual(content.AsSpan(0, discarded));
        Prerequisites.Require(isChanged, "hole-punching", "The temporary directory's file system cannot free a part of a file.");

        Assert.That(left.AsSpan(0, discarded).ContainsAnyExcept((byte)0), Is.False, "what was given back is gone");
    }

    [Test]
    public void A_finished_file_is_zeros_and_stays()
    {
        const int length = (3 << 20) + 5;
        using var directory = new TempDirectory();
        using LocalDisk disk = LocalDisk.Take(directory.Path);
        using INewFile made = disk.Begin("file", length);
        made.ZeroTo(10);
        made.ZeroTo((2 << 20) + 1);
        using IDiskFile file = made.Finish();
        made.Dispose();

        Assert.That(file.Length, Is.EqualTo(length));
        byte[] content = File.ReadAllBytes(disk.PathOf("file"));
        Assert.That(content, Has.Length.EqualTo(length));
        Assert.That(content.AsSpan().ContainsAnyExcept((byte)0), Is.False);
    }

    [Test]
    public void An_unfinished_file_is_removed()
    {
        using var directory = new TempDirectory();
        using LocalDisk disk = LocalDisk.Take(directory.Path);
        INewFile made = disk.Begin("file", 1 << 20);
        made.ZeroTo(10);
        Assert.That(new FileInfo(disk.PathOf("file")).Length, Is.EqualTo(10));

        made.Dispose();

        Assert.That(disk.List(), Does.Not.Contain("file"));
    }

    [Test]
    public void A_file_that_is_gone_cannot_be_discarded()
    {
        using var directory = new TempDirectory();
        using LocalDisk disk = LocalDisk.Take(directory.Path);
        Assert.That(() => disk.Discard("file", 4096), Throws.TypeOf<FileNotFoundException>());
    }

    [Test]
    public void After_a_failed_sync_of_the_names_every_other_one_fails_too()
    {
        using var directory = new TempDirectory();
        string data = Path.Combine(directory.Path, "data");
        string away = Path.Combine(directory.Path, "away");
        using LocalDisk disk = LocalDisk.Take(data);
        disk.SyncDirectory();
        Directory.Move(data, away);
        string message = Assert.Throws<SyncFailedException>(disk.SyncDirectory)!.Message;
        Directory.Move(away, data);
        Assert.That(disk.SyncDirectory, Throws.TypeOf<SyncFailedException>().With.Message.EqualTo(message));
        Assert.That(() => disk.Publish("file", [1]), Throws.TypeOf<SyncFailedException>());
    }

    /// <summary>The process that made the folders may have died before it had synced them.</summary>
    [Test]
    public async Task Folders_that_were_there_before_the_storage_are_synced_too()
    {
        using var directory = new TempDirectory();
        string parent = Path.Combine(directory.Path, "parent");
        string data = Directory.CreateDirectory(Path.Combine(parent, "data")).FullName;
        IReadOnlyList<string> strace = Strace.Running(directory.Path, ["-y", "-e", "trace=fsync"]);
        using (ProgramRun writer = StorageWriterProcess.Start(data, strace))
        {
            Assert.That(await writer.ReadLineAsync(), Is.Not.Null);
        }

        string calls = await File.ReadAllTextAsync(Path.Combine(directory.Path, "calls"));
        Assert.That(calls, Does.Contain($"<{parent}>").And.Contain($"<{directory.Path}>"));
    }
}
