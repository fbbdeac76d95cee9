using NUnit.Framework;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Recovery;
using Raft.Core.StateMachine;
using Raft.Core.Storage;

namespace NexaLoak.Tests.Node;

/// <summary>Snapshots that somebody asks for, and clusters that begin with one.</summary>
[TestFixture]
internal sealed class BackupTests
{
    [Test]
    public async Task A_snapshot_is_taken_on_request_and_not_twice_of_the_same_state()
    {
        await using var cluster = new NodeCluster(1);
        await cluster.ProposeAsync("a");
        RaftNode node = cluster[cluster.Ids[0]];
        SnapshotMetadata first = await node.TakeSnapshotAsync().WaitAsync(Eventually.Limit);
        Assert.That(first.Id.Index, Is.EqualTo(node.Status.AppliedIndex));
        Assert.That(await node.TakeSnapshotAsync(), Is.EqualTo(first));

        await cluster.ProposeAsync("b");
        SnapshotMetadata[] next = await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => Task.Run(() => node.TakeSnapshotAsync()))).WaitAsync(Eventually.Limit);
        Assert.That(next, Is.All.EqualTo(next[0]));
        Assert.That(next[0].Id.Index, Is.GreaterThan(first.Id.Index));
        await cluster.ProposeAsync("c");
        await cluster.ProposeAsync("d");
        Assert.That(node.Status.SnapshotIndex, Is.EqualTo(next[0].Id.Index), "what was asked for once is done once");
    }

    [Test]
    public async Task A_snapshot_that_fails_tells_why_and_the_next_request_has_the_same_state_saved()
    {
        await using var cluster = new NodeCluster(1);
        await cluster.ProposeAsync("a");
        NodeId id = cluster.Ids[0];
        cluster.Machines[id].BeforeSave = () => throw new IOException("no room");
        await Assert.ThatAsync(() => cluster[id].TakeSnapshotAsync().WaitAsync(Eventually.Limit), Throws.TypeOf<IOException>().With.Message.EqualTo("no room"));

        cluster.Machines[id].BeforeSave = static () => { };
        SnapshotMetadata taken = await cluster[id].TakeSnapshotAsync().WaitAsync(Eventually.Limit);
        Assert.That(taken.Id.Index, Is.EqualTo(cluster[id].Status.AppliedIndex));
    }

    [Test]
    public async Task A_state_machine_that_cannot_be_saved_is_refused()
    {
        await using var cluster = new NodeCluster(1, wrap: static journal => new Unsavable(journal));
        await cluster.ProposeAsync("a");
        await Assert.ThatAsync(() => cluster[cluster.Ids[0]].TakeSnapshotAsync(), Throws.TypeOf<NotSupportedException>());
    }

    [Test]
    public async Task A_whole_cluster_goes_on_from_one_file()
    {
        byte[] backup = await BackupAsync("a", "b", "c");
        await using var cluster = new NodeCluster(0, configure: NodeCluster.Steady);
        NodeId[] ids = [new(11), new(12), new(13)];
        var members = new ClusterConfiguration(ids);
        foreach (NodeId id in ids)
        {
            var seeded = new MemoryStorage();
            await ClusterBackup.RestoreAsync(new MemoryStream(backup), seeded, members);
            cluster.StartOn(id, seeded);
        }

        await Eventually.Holds(() => ids.All(id => cluster.Machines[id].Commands.Length == 3), "all have the state");
        await cluster[ids[0]].ForwardAsync(NodeCluster.Command("d")).AsTask().WaitAsync(Eventually.Limit);
        await cluster.AllHaveApplied("d");
        Assert.That(ids.Select(id => string.Concat(cluster.Machines[id].Commands)), Is.All.EqualTo("abcd"));
        Assert.That(cluster[ids[0]].Status.Configuration, Is.EqualTo(members));
    }

    [Test]
    public async Task A_file_that_is_cut_damaged_or_something_else_is_refused_and_leaves_nothing()
    {
        byte[] backup = await BackupAsync("a", "b", "c");
        var members = new ClusterConfiguration([new NodeId(1)]);
        byte[][] damaged =
        [
            [], backup[..7], backup[..39], backup[..^1], [.. backup, 0], "a text that somebody took for a backup, long enough"u8.ToArray(),
            .. Enumerable.Range(0, backup.Length).Select(at => backup.Select((value, i) => i == at ? (byte)(value ^ 4) : value).ToArray()),
        ];
        foreach (byte[] file in damaged)
        {
            await using var storage = new MemoryStorage();
            await Assert.ThatAsync(() => ClusterBackup.RestoreAsync(new MemoryStream(file), storage, members), Throws.TypeOf<InvalidDataException>());
            Assert.That(storage.Recovered.IsEmpty);
        }

        await using var used = new MemoryStorage();
        await ClusterBackup.RestoreAsync(new MemoryStream(backup), used, members);
        await Assert.ThatAsync(() => ClusterBackup.RestoreAsync(new MemoryStream(backup), used, members), Throws.TypeOf<RecoveryRefusedException>());
    }

    private static async Task<byte[]> BackupAsync(params string[] commands)
    {
        await using var cluster = new NodeCluster(3);
        foreach (string command in commands)
        {
            await cluster.ProposeAsync(command);
        }

        await cluster.AllHaveApplied(commands[^1]);
        using var file = new MemoryStream();
        RaftNode follower = cluster.Nodes.First(node => node.Status.Role != Raft.Core.Consensus.Role.Leader);
        await follower.BackupAsync(file).WaitAsync(Eventually.Limit);
        return file.ToArray();
    }

    private sealed class Unsavable(JournalMachine journal) : IStateMachine
    {
        public ReadOnlyMemory<byte> Apply(in Entry entry) => journal.Apply(entry);
    }
}
