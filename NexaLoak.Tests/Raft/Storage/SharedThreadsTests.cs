using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using NUnit.Framework;
using Raft.Core.Groups;
using Raft.Core.Log;
using Raft.Core.Storage;
using Raft.Core.Storage.Conformance;
using Raft.Storage.Faster;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Storage;

/// <summary>Storages that share their commit threads, as those of groups do.</summary>
internal sealed class SharedThreadsTests
{
    [TestCaseSource(typeof(StorageConformance), nameof(StorageConformance.Checks))]
    public async Task The_storage_conforms_on_shared_threads(StorageCheck check)
    {
        using var threads = new StorageThreads(2);
        var disk = new SimulatedDisk();
        await check.RunAsync(new StorageUnderTest(() => Open(disk = new SimulatedDisk(), threads), _ => Open(disk, threads)));
    }

    [Test]
    public async Task Many_storages_commit_on_two_threads_while_one_sync_stalls_and_one_fails()
    {
        using var threads = new StorageThreads(2);
        using var release = new ManualResetEventSlim();
        SimulatedDisk[] disks = [.. Enumerable.Range(0, 12).Select(static _ => new SimulatedDisk())];
        FasterRaftStorage[] storages = [.. disks.Select(disk => Open(disk, threads))];
        disks[0].Fault = (operation, _) =>
            operation == DiskOperation.Sync && !release.Wait(Eventually.Limit) ? new IOException("hung") : null;
        disks[1].Fault = static (operation, _) => operation == DiskOperation.Sync ? new IOException("broken") : null;
        var listener = new ThreadRecorder();
        try
        {
            foreach (FasterRaftStorage storage in storages)
            {
                storage.Start(listener);
                storage.Enqueue(new StorageWrite(1, default(HardState) with { Term = 1 }, []));
            }

            await Eventually.Holds(() => listener.Commits.Count == 10 && listener.Failures.Count == 1, "the other storages commit");
        }
        finally
        {
            release.Set();
            await Task.WhenAll(storages.Select(static storage => storage.DisposeAsync().AsTask()));
        }

        Assert.That(listener.Commits, Has.Count.EqualTo(11));
        Assert.That(listener.Commits.Distinct().Count(), Is.EqualTo(2));
    }

    [Test]
    public async Task A_group_takes_one_small_file_and_an_interrupted_deletion_is_finished()
    {
        using var directory = new TempDirectory();
        using var storage = new FasterGroupStorage(FasterStorageOptions.ForGroups(directory.Path));
        foreach (ulong id in new ulong[] { 1, 2, 3 })
        {
            await (await storage.OpenAsync(new GroupId(id), NullLogger.Instance, default)).DisposeAsync();
        }

        string groups = Path.Combine(directory.Path, "groups");
        Directory.Move(Path.Combine(groups, "2"), Path.Combine(groups, "2.removed"));
        File.Delete(Path.Combine(groups, "2.removed", "marker"));
        Directory.CreateDirectory(Path.Combine(groups, "4.copy"));
        Directory.CreateDirectory(storage.StateDirectoryOf(new GroupId(3))!);
        await storage.DeleteAsync(new GroupId(3), default);
        await storage.DeleteAsync(new GroupId(3), default);

        Assert.That(await storage.RecoverAsync(default), Is.EqualTo(new[] { new GroupId(1) }));
        Assert.That(Directory.GetDirectories(groups).Select(Path.GetFileName), Is.EquivalentTo(new[] { "1", "4.copy" }));
        Assert.That(new DirectoryInfo(Path.Combine(groups, "1")).GetFiles().Sum(static file => file.Length), Is.LessThan(600 << 10));

        Directory.Move(Path.Combine(groups, "1"), Path.Combine(groups, "5"));
        await Assert.ThatAsync(
            () => storage.OpenAsync(new GroupId(5), NullLogger.Instance, default),
            Throws.TypeOf<StorageOpenException>()
        );
    }

    [Test]
    public async Task Groups_refuse_the_directory_of_a_single_node()
    {
        using var directory = new TempDirectory();
        await FasterRaftStorage.Open(FasterStorageOptions.ForGroups(directory.Path)).DisposeAsync();
        var services = new ServiceCollection();
        new RaftBuilder(services).UseFasterGroupStorage(directory.Path);
        await using ServiceProvider provider = services.BuildServiceProvider();

        Assert.That(provider.GetService<IRaftStorage>, Throws.TypeOf<StorageOpenException>().With.Message.Contains("without groups"));
    }

    private static FasterRaftStorage Open(SimulatedDisk disk, StorageThreads threads) =>
        FasterRaftStorage.OpenOn(disk, FasterStorageOptions.ForGroups("simulated") with { Threads = threads }, NullLogger.Instance);

    private sealed class ThreadRecorder : IStorageListener
    {
        public ConcurrentQueue<int> Commits { get; } = [];

        public ConcurrentQueue<Exception> Failures { get; } = [];

        public void OnPersisted(ulong sequence) => Commits.Enqueue(Environment.CurrentManagedThreadId);

        public void OnFailed(Exception error) => Failures.Enqueue(error);
    }
}
