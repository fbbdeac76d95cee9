using Microsoft.Extensions.Logging.Abstractions;
using NUnit.Framework;
using Raft.Core.Log;
using Raft.Core.Storage;
using Raft.Core.Storage.Conformance;
using Raft.Storage.Faster;
using Raft.Storage.Faster.Disk;
using Raft.Storage.Faster.Inspection;

namespace NexaLoak.Tests.Storage;

/// <summary>The portable disk layer, on the real file system and under Windows' rules for open files.</summary>
[TestFixture]
[Slow]
public sealed class PortableDiskTests
{
    [TestCaseSource(typeof(StorageConformance), nameof(StorageConformance.Checks))]
    [Long]
    public async Task The_storage_conforms_on_the_real_file_system(StorageCheck check)
    {
        using var directory = new TempDirectory();
        await check.RunAsync(new StorageUnderTest(() => Open(directory.Path, portable: true), _ => Open(directory.Path, portable: true)));
    }

    [TestCaseSource(typeof(StorageConformance), nameof(StorageConformance.Checks))]
    public async Task The_storage_conforms_under_the_rules_of_Windows(StorageCheck check)
    {
        var windows = new WindowsFileSystem(new SimulatedDisk());
        await check.RunAsync(new StorageUnderTest(() => Open(windows), _ => Open(windows)));
        Assert.That(windows.Refused, Is.Empty);
        Assert.That(windows.OpenHandles, Is.Zero, "Windows could not delete the directory");
    }

    [TestCaseSource(typeof(StorageConformance), nameof(StorageConformance.CrashChecks))]
    public async Task The_storage_conforms_through_power_cuts_under_the_rules_of_Windows(StorageCheck check)
    {
        for (int seed = 0; seed < 5; seed++)
        {
            var random = new Random(seed);
            var disk = new SimulatedDisk();
            FasterRaftStorage Start() => Open(new WindowsFileSystem(disk));
            await check.RunAsync(
                new StorageUnderTest(Start, _ => Start())
                {
                    Crash = open =>
                    {
                        disk = FasterRaftStorageTests.PowerCut(open, disk, random);
                        return Start();
                    },
                }
            );
        }
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task Each_layer_continues_what_the_other_wrote(bool portableFirst)
    {
        using var directory = new TempDirectory();
        StorageState expected = StorageState.Empty;
        for (ulong term = 1; term <= 4; term++)
        {
            await using var session = new StorageSession(Open(directory.Path, portable: portableFirst == (term % 2 == 1)));
            Assert.That(StorageState.Describe(session), Is.EqualTo(expected.Describe()));
            if (expected.Snapshot is { } found)
            {
                Assert.That(session.ReadSnapshot(found), Is.EqualTo(SampleData.Content(found.Id, (int)found.Size)));
            }

            // Several files' worth, so that the compaction deletes one file and discards a part of another.
            Entry[] entries = SampleData.Entries(term, expected.LastIndex + 1, 40, 1000);
            session.HardState = session.HardState with { Term = term };
            session.Append(entries);
            SnapshotMetadata snapshot = session.Compact(entries[25].Id);
            expected = expected.After(entries).After(snapshot, snapshot.Id) with { HardState = session.HardState };
        }

        using FasterStorageInspection inspection = FasterStorageInspection.Open(directory.Path);
        Assert.That(inspection.Findings, Is.Empty);
        Assert.That(inspection.Files.Select(file => file.Role), Has.None.EqualTo(StorageFileRole.Unknown));
    }

    [TestCase(false, true)]
    [TestCase(true, false)]
    [TestCase(true, true)]
    public async Task A_directory_in_use_is_refused_by_either_layer(bool first, bool second)
    {
        using var directory = new TempDirectory();
        await using FasterRaftStorage running = Open(directory.Path, first);
        Assert.That(() => Open(directory.Path, second), Throws.TypeOf<StorageOpenException>().With.Message.Contains("Cannot lock"));
        Assert.That(() => FasterStorageInspection.Open(directory.Path), Throws.TypeOf<StorageOpenException>());
    }

    [Test]
    public void The_lock_excludes_a_second_node_and_a_file_system_without_locks_is_refused()
    {
        var windows = new WindowsFileSystem(new SimulatedDisk());
        using PortableDisk first = windows.Take();
        Assert.That(windows.Take, Throws.TypeOf<StorageOpenException>().With.Message.Contains("Is another node running"));

        var lockless = new WindowsFileSystem(new SimulatedDisk()) { HasLocks = false };
        Assert.That(lockless.Take, Throws.TypeOf<StorageOpenException>().With.Message.Contains("file locks have no effect"));
        Assert.That(lockless.OpenHandles, Is.Zero);
    }

    [Test]
    public void A_file_is_refused_as_directory()
    {
        using var directory = new TempDirectory();
        string file = Path.Combine(directory.Path, "file");
        File.WriteAllText(file, "");
        Assert.That(() => Open(file, portable: true), Throws.TypeOf<StorageOpenException>().With.Message.Contains(file));
    }

    [TestCase(false, typeof(LocalDisk))]
    [TestCase(true, typeof(PortableDisk))]
    public void Linux_uses_the_portable_layer_only_on_request_and_warns(bool portable, Type expected)
    {
        using var directory = new TempDirectory();
        using var log = new LogSink();
        using IDisk disk = DiskSelector.Take(OptionsFor(directory.Path, portable), log.CreateLogger("test"));
        Assert.That(disk, Is.TypeOf(expected));
        Assert.That(log.Warnings, portable ? Has.One.Contains("for development") : Is.Empty);
    }

    [Test]
    public async Task A_superseded_snapshot_stays_until_its_last_reader_closes_it()
    {
        var disk = new SimulatedDisk();
        var windows = new WindowsFileSystem(disk);
        PortableDisk portable = windows.Take();
        await using var session = new StorageSession(FasterRaftStorage.OpenOn(portable, OptionsFor("/simulated"), NullLogger.Instance));
        session.Append(SampleData.Entries(1, 1, 2, 10));
        SnapshotMetadata old = session.Compact(new LogId(1, 1));
        using Stream first = session.Storage.OpenSnapshot(old);
        using Stream second = session.Storage.OpenSnapshot(old);

        session.Compact(new LogId(1, 2));
        await Eventually.Holds(() => Snapshots(portable) == 1, "the old snapshot counts as deleted");
        first.Close();
        Assert.That(Snapshots(disk), Is.EqualTo(2));
        byte[] content = new byte[old.Size];
        second.ReadExactly(content);
        second.Close();

        Assert.That(content, Is.EqualTo(SampleData.Content(old.Id, content.Length)));
        Assert.That(Snapshots(disk), Is.EqualTo(1));
        Assert.That(windows.Refused, Is.Empty);
    }

    [Test]
    public void Closing_the_disk_closes_forgotten_readers()
    {
        var disk = new SimulatedDisk();
        var windows = new WindowsFileSystem(disk);
        using (PortableDisk portable = windows.Take())
        {
            portable.Publish("file", [1]);
            _ = portable.Open("file");
            portable.Delete("file");
            Assert.That(() => portable.Open("file"), Throws.TypeOf<FileNotFoundException>());
            Assert.That(() => portable.CreateEmpty("file"), Throws.InvalidOperationException);
        }

        Assert.That(windows.OpenHandles, Is.Zero);
        Assert.That(disk.List(), Has.No.Member("file"));
    }

    [Test]
    public void A_scanner_that_has_a_file_open_delays_its_replacement_for_a_second_at_most()
    {
        var windows = new WindowsFileSystem(new SimulatedDisk());
        using PortableDisk portable = windows.Take();
        portable.Publish("file", [1]);
        using IDiskFile scanner = windows.Open(portable.PathOf("file"), FileMode.Open, FileShare.ReadWrite);
        TimeSpan waited = TimeSpan.Zero;
        windows.OnWait = delay => waited += delay;
        Assert.That(() => portable.Publish("file", [1, 2]), Throws.TypeOf<UnauthorizedAccessException>());
        Assert.That(waited, Is.EqualTo(TimeSpan.FromMilliseconds(1023)));
        Assert.That(() => portable.Delete("file"), Throws.TypeOf<IOException>());

        windows.OnWait = _ => scanner.Dispose();
        portable.Publish("file", [1, 2, 3]);
        using IDiskFile replaced = portable.Open("file");
        Assert.That(replaced.Length, Is.EqualTo(3));
    }

    [Test]
    public void Publishing_and_deleting_survive_every_power_cut_on_a_file_system_that_orders_names()
    {
        var disk = new SimulatedDisk();
        using PortableDisk portable = new WindowsFileSystem(disk).Take();
        portable.Publish("file", [1]);
        Assert.That(disk.AfterEveryPowerCut().Select(left => left.List()), Has.All.Member("file"));
        portable.Delete("file");
        Assert.That(disk.AfterEveryPowerCut().SelectMany(left => left.List()), Has.No.Member("file"));
    }

    [Test]
    public void After_a_failed_sync_of_the_names_every_other_one_fails_too()
    {
        var disk = new SimulatedDisk();
        using PortableDisk portable = new WindowsFileSystem(disk).Take();
        disk.Fault = (_, _) => new IOException("The disk is full.", unchecked((int)0x80070070));
        Assert.That(portable.SyncDirectory, Throws.TypeOf<SyncFailedException>().With.Message.Contains("Make room"));
        disk.Fault = (_, _) => null;
        Assert.That(portable.SyncDirectory, Throws.TypeOf<SyncFailedException>());
    }

    [Test]
    public void The_test_disk_refuses_what_Windows_refuses()
    {
        var windows = new WindowsFileSystem(new SimulatedDisk());
        using IDiskFile open = windows.Open("/simulated/open", FileMode.Create, FileShare.Read);
        windows.Open("/simulated/closed", FileMode.Create, FileShare.None).Dispose();

        Assert.Throws<IOException>(() => windows.Open("/simulated/open", FileMode.Open, FileShare.ReadWrite));
        Assert.Throws<IOException>(() => windows.Delete("/simulated/open"));
        Assert.Throws<IOException>(() => windows.Move("/simulated/open", "/simulated/other"));
        Assert.Throws<UnauthorizedAccessException>(() => windows.Move("/simulated/closed", "/simulated/open"));
        Assert.Throws<UnauthorizedAccessException>(() => windows.Open("/simulated", FileMode.Open, FileShare.ReadWrite));
        Assert.Throws<UnauthorizedAccessException>(() => windows.Move("/simulated", "/other"));
        Assert.That(windows.Refused, Has.Count.EqualTo(6));
    }

    private static int Snapshots(IDisk disk) => disk.List().Count(name => name.StartsWith("snapshot.", StringComparison.Ordinal));

    private static FasterRaftStorage Open(string directory, bool portable) => FasterRaftStorage.Open(OptionsFor(directory, portable));

    private static FasterRaftStorage Open(WindowsFileSystem windows) =>
        FasterRaftStorage.OpenOn(windows.Take(), OptionsFor(WindowsFileSystem.Root), NullLogger.Instance);

    private static FasterStorageOptions OptionsFor(string directory, bool portable = true) =>
        new()
        {
            Directory = directory,
            PortableDisk = portable,
            PageBytes = 4 << 10,
            MemoryBytes = 16 << 10,
            SegmentBytes = 16 << 10,
        };
}
