using Microsoft.Extensions.Logging.Abstractions;
using NUnit.Framework;
using Raft.Storage.Faster.Disk;
using Raft.Storage.Faster.Format;

namespace NexaLoak.Tests.Storage;

/// <summary>Files of the log that are used again.</summary>
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class SpareFilesTests : IDisposable
{
    private const int Length = 2 << 10;
    private const string Next = "log.20";

    private readonly SimulatedDisk _disk = new();
    private readonly ManualTimeProvider _time = new();
    private readonly FileRemover _remover;
    private readonly SpareFiles _spares;
    private readonly SegmentFiles _files;

    public SpareFilesTests()
    {
        _remover = new FileRemover(_disk, new SyncFailures(), NullLogger.Instance);
        _spares = new SpareFiles(_disk, _remover, _time);
        _files = new SegmentFiles(_disk, new LogGeometry(PageBits: 10, SegmentBits: 11), _spares);
    }

    [Test]
    public void No_power_cut_leaves_old_bytes_under_the_new_name()
    {
        Leave(1);
        SimulatedFile old = _disk.Files["log.0"];
        List<SimulatedDisk> left = [];
        _disk.Fault = (_, _) =>
        {
            left.AddRange(_disk.AfterEveryPowerCut());
            return null;
        };
        _files.Ensure(20);

        Assert.That(_disk.Files[Next], Is.SameAs(old));
        Assert.That(left.Where(static disk => disk.Files.ContainsKey(Next)).Select(static disk => disk.Files[Next].Content), Is.Not.Empty.And.All.EqualTo(new byte[Length]));
        Assert.That(_disk.AfterEveryPowerCut().Select(static disk => disk.List().Single()), Is.All.EqualTo(Next));
    }

    [Test]
    public void A_few_are_kept_and_only_while_the_log_asks_for_them()
    {
        Leave(SpareFiles.Most + 3);
        Assert.That(FilesAfter(SpareFiles.Patience / 2), Has.Count.EqualTo(SpareFiles.Most));
        _files.Ensure(20);
        Assert.That(FilesAfter(SpareFiles.Patience / 2), Has.Count.EqualTo(SpareFiles.Most));
        Assert.That(FilesAfter(SpareFiles.Patience / 2).Single(), Is.EqualTo(Next));
    }

    [Test]
    public void On_a_full_disk_they_make_room_for_the_log()
    {
        Leave(3);
        _disk.Fault = (asked, _) => asked is DiskOperation.Write or DiskOperation.Create && _disk.List().Count > 0 ? new IOException("No space left on device") : null;
        _files.Ensure(20);
        Assert.That(_disk.List().Single(), Is.EqualTo(Next));
    }

    [TestCase((int)DiskOperation.Sync)]
    [TestCase((int)DiskOperation.SyncDirectory)]
    public void A_failed_sync_is_not_made_good_by_another_file(int operation)
    {
        Leave(2);
        _disk.Fault = (asked, _) => (int)asked == operation ? new SyncFailedException("broken", 5) : null;
        Assert.That(() => _files.Ensure(20), Throws.InstanceOf<IOException>().With.Message.EqualTo("broken"));
    }

    [Test]
    public void One_in_which_a_hole_is_still_to_be_made_is_not_used()
    {
        Leave(1);
        using var goOn = new ManualResetEventSlim();
        _disk.Fault = (_, _) =>
        {
            goOn.Wait();
            return null;
        };
        _remover.DiscardSoon("log.0", Length / 2);
        using INewFile? early = _spares.Begin(Next, Length);
        goOn.Set();
        _remover.WaitUntilIdle();
        _disk.Fault = (_, _) => null;
        using INewFile? late = _spares.Begin(Next, Length);
        Assert.That((early is null, late is null), Is.EqualTo((true, false)));
    }

    public void Dispose()
    {
        _files.Dispose();
        _spares.Dispose();
        _remover.Dispose();
        _disk.Dispose();
    }

    private void Leave(int files)
    {
        List<string> names = [.. Enumerable.Range(0, files).Select(SegmentFiles.NameOf)];
        names.ForEach(name => _disk.Publish(name, [.. Enumerable.Repeat((byte)7, Length)]));
        _spares.Add(names);
    }

    private IReadOnlyList<string> FilesAfter(TimeSpan time)
    {
        _time.Advance(time);
        _remover.WaitUntilIdle();
        return _disk.List();
    }
}
