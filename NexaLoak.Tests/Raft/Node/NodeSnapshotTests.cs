using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Events;
using Raft.Core.Node.Snapshots;

namespace NexaLoak.Tests.Node;

/// <summary>Snapshots in running nodes: taken by policy, sent, installed and started from.</summary>
[TestFixture]
internal sealed class NodeSnapshotTests
{
    [Test]
    public async Task The_log_behind_a_snapshot_is_given_up_and_a_restart_begins_with_the_snapshot()
    {
        await using var cluster = new NodeCluster(1, configure: Often);
        await Propose(cluster, 1, 30);
        NodeId id = cluster.Ids[0];
        await Eventually.Holds(() => cluster[id].Status.BaseIndex > 10, "the log is compacted");
        string[] before = cluster.Machines[id].Commands;

        await cluster.StopAsync(id);
        cluster.Start(id);

        await cluster.ProposeAsync("after");
        Assert.That(cluster.Machines[id].Commands, Is.EqualTo([.. before, "after"]));
        Assert.That(cluster.Machines[id].Restores, Is.EqualTo(1));
    }

    [Test]
    public async Task A_node_that_missed_what_was_given_up_goes_on_from_the_leaders_snapshot()
    {
        await using var cluster = new NodeCluster(3, configure: Often);
        await Propose(cluster, 1, 3);
        NodeId late = (await cluster.LeaderAsync()).Id == cluster.Ids[2] ? cluster.Ids[1] : cluster.Ids[2];
        await cluster.StopAsync(late);
        await Propose(cluster, 4, 60);
        await Eventually.Holds(() => cluster.Nodes.All(node => node.Status.BaseIndex > 20), "the others have compacted their logs");

        cluster.Start(late);

        await cluster.AllHaveApplied("60");
        Assert.That(cluster.Machines[late].Commands, Is.EqualTo(cluster.Machines[(await cluster.LeaderAsync()).Id].Commands));
        Assert.That(cluster.Machines[late].Restores, Is.GreaterThanOrEqualTo(1));
    }

    [Test]
    public async Task A_slow_state_machine_skips_the_entries_and_snapshots_that_a_newer_snapshot_has_replaced([Values(1, 2)] int snapshots)
    {
        await using var cluster = new NodeCluster(3, configure: options => Often(options) with
        {
            Raft = Often(options).Raft with { SnapshotChunkBytes = 256 << 10 },
        });

        // The node reads these from its storage in more than one step.
        string[] large = [.. "abc".Select(letter => new string(letter, 600_000))];
        foreach (string command in large)
        {
            await cluster.ProposeAsync(command);
        }

        await cluster.AllHaveApplied(large[^1]);
        NodeId slow = (await cluster.LeaderAsync()).Id == cluster.Ids[2] ? cluster.Ids[1] : cluster.Ids[2];
        NodeId[] others = [.. cluster.Ids.Except([slow])];
        await cluster.StopAsync(slow);
        var blocked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var released = new TaskCompletionSource();
        cluster.Start(slow, new JournalMachine
        {
            BeforeApply = _ =>
            {
                blocked.TrySetResult();
                released.Task.Wait(Eventually.Limit);
            },
        });
        await blocked.Task.WaitAsync(Eventually.Limit);
        for (int round = 0; round < snapshots; round++)
        {
            cluster.Network.Isolate(slow, others);
            await Propose(cluster, (round * 30) + 1, (round * 30) + 30);
            ulong last = cluster[slow].Status.LastIndex;
            await Eventually.Holds(() => others.All(id => cluster[id].Status.BaseIndex > last), "the others have compacted their logs");
            cluster.Network.Heal();
            await Eventually.Holds(() => cluster[slow].Status.SnapshotIndex > last, "the leader's snapshot replaces the log");
        }

        released.SetResult();

        await cluster.ProposeAsync("after");
        await Eventually.Holds(() => cluster[slow].Status.IsStopped || cluster.Machines[slow].Commands is [.., "after"], "it catches up");
        Assert.That(cluster[slow].Status.Failure, Is.Null);
        Assert.That(cluster.Machines[slow].Commands.Take(large.Length), Is.EqualTo(large));
    }

    [Test]
    public async Task F17_A_snapshot_that_cannot_be_written_costs_nothing_but_itself()
    {
        await using var cluster = new NodeCluster(1, configure: Often);
        int attempts = 0;
        cluster.Machines[cluster.Ids[0]].BeforeSave = () => throw new IOException($"no room, attempt {Interlocked.Increment(ref attempts)}");

        for (int i = 1; Volatile.Read(ref attempts) < 2; i++)
        {
            await cluster.ProposeAsync($"{i}");
        }

        Assert.That(cluster[cluster.Ids[0]].Status.BaseIndex, Is.Zero);
        cluster.Machines[cluster.Ids[0]].BeforeSave = static () => { };
        await Propose(cluster, 1001, 1030);
        await Eventually.Holds(() => cluster[cluster.Ids[0]].Status.SnapshotIndex > 0, "the next one works");
    }

    [Test]
    public async Task Events_tell_of_snapshots()
    {
        await using var cluster = new NodeCluster(1, configure: Often);
        RaftNode node = await cluster.LeaderAsync();
        using var limit = new CancellationTokenSource(Eventually.Limit);
        Task<SnapshotTaken?> seen = FirstSnapshotAsync(node, limit.Token);
        await Propose(cluster, 1, 15);

        Assert.That(await seen, Is.Not.Null);
        Assert.That(node.Status.SnapshotIndex, Is.GreaterThan(0));
        await limit.CancelAsync();
    }

    private static async Task<SnapshotTaken?> FirstSnapshotAsync(RaftNode node, CancellationToken limit)
    {
        await foreach (RaftEvent told in node.WatchAsync(limit))
        {
            if (told is SnapshotTaken taken)
            {
                return taken;
            }
        }

        return null;
    }

    private static RaftNodeOptions Often(RaftNodeOptions options) => options with
    {
        Snapshots = new SnapshotPolicy { Entries = 10 },
        Raft = options.Raft with { TrailingEntries = 0, MaxTrailingEntries = 0, SnapshotChunkBytes = 16 },
    };

    private static async Task Propose(NodeCluster cluster, int first, int last)
    {
        for (int i = first; i <= last; i++)
        {
            await cluster.ProposeAsync($"{i}");
        }
    }
}
