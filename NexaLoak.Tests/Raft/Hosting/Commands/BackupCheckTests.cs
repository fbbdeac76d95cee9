using System.Collections.Immutable;
using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.Hosting;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node.Recovery;
using Raft.Core.Node.Snapshots;
using Raft.Core.StateMachine;
using Raft.Core.Storage;

namespace NexaLoak.Tests.Hosting.Commands;

/// <summary>An intact file passes only if a node of this program would serve its state.</summary>
internal sealed class BackupCheckTests
{
    public static async Task<byte[]> WriteAsync(byte[] state, int version)
    {
        byte[] content = [SnapshotSaver.ContentVersion, .. state];
        ClusterConfiguration members = new ClusterConfiguration([new NodeId(1)]).WithStateVersion(version);
        var snapshot = new SnapshotMetadata(new LogId(2, 7), members, 1, content.Length, Crc32C.Append(0, content));
        using var file = new MemoryStream();
        await ClusterBackup.WriteAsync(snapshot, term: 2, new MemoryStream(content), file, CancellationToken.None);
        return file.ToArray();
    }

    [Test]
    public async Task The_report_has_the_index_and_the_members() =>
        Assert.That(
            await VerifyAsync("""{"Items":[1,2,3],"Totals":{"Sum":6}}""", version: 1),
            Does.Contain("  index: 7\n").And.EndWith("  State.Items: 3 items\n  State.Totals.Sum: 6")
        );

    [TestCase("""{"Items":[],"Totals":{"Sum":0}}""", 2, "needs state machine version 2")]
    [TestCase("""{"Things":[1],"Totals":{"Sum":1}}""", 1, "would drop its data in State.Things")]
    [TestCase("[1]", 1, "the state machine cannot read it")]
    public Task A_backup_of_another_program_is_refused(string state, int version, string reason) =>
        Assert.ThatAsync(() => VerifyAsync(state, version), Throws.TypeOf<InvalidDataException>().With.Message.Contains(reason));

    [Test]
    public void An_empty_durable_state_machine_gets_the_state()
    {
        using var folder = new TempDirectory();
        string path = Path.Combine(folder.Path, "backup");
        using var cluster = new DurableCluster(1);
        cluster.Start().Propose(3);
        using (var file = new MemoryStream())
        {
            cluster.Await(cluster.Leader.Node.BackupAsync(file));
            File.WriteAllBytes(path, file.ToArray());
        }

        var disk = new MachineDisk();
        Assert.That(BackupCheck.Verify(path, new DiskMachine(disk, static (_, _) => Task.CompletedTask)), Does.EndWith("Delete them."));
        Assert.That(disk.Current.Lines, Is.EqualTo(cluster.Leader.Lines).And.Count.EqualTo(3));
    }

    private static async Task<string> VerifyAsync(string state, int version)
    {
        using var folder = new TempDirectory();
        string file = Path.Combine(folder.Path, "backup");
        await File.WriteAllBytesAsync(file, await WriteAsync(System.Text.Encoding.UTF8.GetBytes(state), version));
        return BackupCheck.Verify(file, new Adder());
    }

    private sealed record Totals(int Sum);

    private sealed record Numbers(ImmutableList<int> Items, Totals Totals);

    private sealed class Adder() : JsonStateMachine<Numbers, int, bool>(new([], new(0)))
    {
        protected override (Numbers, bool) Apply(Numbers state, int command) =>
            (new(state.Items.Add(command), new(state.Totals.Sum + command)), true);
    }
}
