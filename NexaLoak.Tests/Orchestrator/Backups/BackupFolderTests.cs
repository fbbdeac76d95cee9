using Google.Protobuf;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Commands;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Recovery;
using NexaLoak.Orchestrator.Sealing;
using NexaLoak.Orchestrator.Up;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Backups;

/// <summary>The backups on the operator's machine, and the choice of <c>up --restore</c> among them.</summary>
[Parallelizable]
internal sealed class BackupFolderTests
{
    private static readonly (string Private, string Public) Key = BackupFile.CreateKey();
    private static readonly DateTimeOffset Start = new(2027, 1, 1, 0, 0, 0, TimeSpan.Zero);

    [Test]
    public void A_backup_is_due_after_a_change_on_the_only_server_after_a_day_and_after_its_deletion()
    {
        using var directory = new TempDirectory();
        var time = new Clock(Start);
        var folder = new BackupFolder(directory.Path, time);
        var alone = new BackupCopyResponse(7, "n1", UnsavedSince: null, Start, "operator");
        Assert.That(folder.IsDue(alone));

        string file = folder.Add(Backup(1, 1, Start), revision: 7);
        Assert.That(folder.IsDue(alone), Is.False);
        Assert.That(folder.IsDue(alone with { Revision = 8 }), "another machine has the change");
        Assert.That(folder.IsDue(alone with { UnsavedSince = Start }), "the fleet has not heard of this copy");
        Assert.That(folder.IsDue(alone with { Revision = 8, OnlyServer = null }), Is.False);
        time.Advance(TimeSpan.FromDays(1));
        Assert.That(folder.IsDue(alone with { OnlyServer = null }));

        File.Delete(folder.Add(Backup(1, 2, Start), revision: 7));
        Assert.That(folder.IsDue(alone));
        Assert.That(() => folder.Add("<html>"u8.ToArray(), revision: 9), Throws.TypeOf<OperatorException>());
        Assert.That(Directory.GetFiles(directory.Path, "*.backup"), Is.EqualTo([file]));
    }

    [Test]
    public void A_busy_day_does_not_evict_the_earlier_days_or_the_operators_own_files()
    {
        using var directory = new TempDirectory();
        var time = new Clock(Start);
        var folder = new BackupFolder(directory.Path, time);
        File.WriteAllText(Path.Combine(directory.Path, "mine.backup"), "");
        byte[] backup = Backup(1, 1, Start);
        foreach (TimeSpan step in Enumerable.Repeat(TimeSpan.FromDays(1), 16).Concat(Enumerable.Repeat(TimeSpan.FromMinutes(1), 8)))
        {
            time.Advance(step);
            folder.Add(backup, revision: 1);
        }

        Assert.That(
            Directory.GetFiles(directory.Path, "*.backup").Select(Path.GetFileNameWithoutExtension),
            Is.EquivalentTo(
                Enumerable
                    .Range(4, 13)
                    .Select(day => $"202701{day:00}T000000Z")
                    .Concat(Enumerable.Range(4, 5).Select(minute => $"20270117T00{minute:00}00Z"))
                    .Append("mine")
            )
        );
    }

    [Test]
    public void A_restore_takes_the_latest_state_that_opens_and_says_its_age()
    {
        using var own = new TempDirectory();
        using var downloads = new TempDirectory();
        string newest = Write(own, "a", Backup(term: 9, index: 5, Start));
        Write(own, "b", Backup(term: 2, index: 90, Start.AddDays(400)));
        Write(own, "c", Backup(term: 9, index: 6, Start)[..^1]);
        string older = Write(downloads, "sent", Backup(term: 9, index: 4, Start));

        Assert.That(Choose(null, out string text), Is.EqualTo(newest));
        Assert.That(text, Does.Contain("c.backup is truncated").And.Contain("It is 3 h old").And.Not.Contain("Warning"));
        Assert.That(Choose(downloads.Path, out text), Is.EqualTo(older));
        Assert.That(text, Does.Contain($"Warning: {newest} is newer"));
        Assert.That(Choose(newest, out text), Is.EqualTo(newest));
        Assert.That(text, Does.Not.Contain("Warning").And.Not.Contain("Skipped"));
        File.Delete(older);
        Assert.That(() => Choose(downloads.Path, out _), Throws.TypeOf<OperatorException>().With.Message.Contains("--restore FILE"));

        string Choose(string? path, out string printed)
        {
            using var output = new StringWriter();
            var time = new Clock(Start.AddHours(3));
            string file = new RestoreChoice([own.Path], RecoveryFile.Parse(Key.Private), new UpProgress(output), time).Open(path).File;
            printed = output.ToString();
            return file;
        }
    }

    [TestCase("up --restore root@203.0.113.7", "up root@203.0.113.7 --restore")]
    [TestCase("up --restore 203.0.113.7:22 n2 --agree", "up 203.0.113.7:22 n2 --agree --restore")]
    [TestCase("up localhost --restore me@home.backup", "up localhost --restore me@home.backup")]
    [TestCase("up localhost --restore", "up localhost --restore")]
    public void A_server_after_the_option_is_not_its_file(string typed, string parsed) =>
        Assert.That(string.Join(' ', UpCommand.Reorder(typed.Split(' '))), Is.EqualTo(parsed));

    private static string Write(TempDirectory directory, string name, byte[] content)
    {
        string file = Path.Combine(directory.Path, $"{name}.backup");
        File.WriteAllBytes(file, content);
        return file;
    }

    private static byte[] Backup(ulong term, ulong index, DateTimeOffset time)
    {
        FleetSnapshot state = FleetSnapshotCodec.Encode(new FleetView(index, FleetData.Empty));
        var backup = new FleetBackup
        {
            Cluster = "c1",
            Term = term,
            TimeUnixMs = time.ToUnixTimeMilliseconds(),
            State = state,
        };
        return [.. BackupFile.Seal([backup.ToByteArray()], BackupFile.ReadKey(Key.Public)!).SelectMany(block => block)];
    }

    private sealed class Clock(DateTimeOffset now) : TimeProvider
    {
        public void Advance(TimeSpan time) => now += time;

        public override DateTimeOffset GetUtcNow() => now;
    }
}
