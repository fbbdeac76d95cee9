using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Tests.Node;

/// <summary>When a node can serve.</summary>
[TestFixture]
internal sealed class ReadinessTests
{
    [Test]
    public async Task A_node_that_starts_is_ready_once_it_has_applied_all_that_was_committed()
    {
        using var gate = new ManualResetEventSlim();
        await using var cluster = new NodeCluster(3);
        for (int i = 0; i < 20; i++)
        {
            await cluster.ProposeAsync($"{i}");
        }

        RaftNode leader = await cluster.LeaderAsync();
        NodeId late = cluster.Ids.First(id => id != leader.Id);
        await cluster.StopAsync(late);
        cluster.Start(late, new JournalMachine { BeforeApply = command => _ = command != "19" || gate.Wait(Eventually.Limit) });
        RaftNode node = cluster[late];
        Task ready = node.WhenReadyAsync();
        await Eventually.Holds(() => cluster.Machines[late].Commands.Contains("18"), "all but the last is applied");
        await Eventually.Holds(() => !node.Status.Leader.IsNone, "it knows a leader");
        Assert.That((node.Status.IsReady, ready.IsCompleted), Is.EqualTo((false, false)));

        gate.Set();
        await ready.WaitAsync(Eventually.Limit);
        Assert.That(cluster.Machines[late].Commands, Does.Contain("19"));
        await Eventually.Holds(() => node.Status.IsReady, "it is ready");
        await Eventually.Holds(() => cluster.Nodes.All(other => other.Status.IsReady), "so are the others");
    }

    [Test]
    public async Task A_node_without_a_leader_and_one_that_has_stopped_are_not_ready()
    {
        await using var cluster = new NodeCluster(3);
        RaftNode leader = await cluster.LeaderAsync();
        RaftNode cutOff = cluster.Nodes.First(node => node != leader);
        await Eventually.Holds(() => cutOff.Status.IsReady && leader.Status.IsReady, "they are ready");

        cluster.Network.Isolate(cutOff.Id, cluster.Ids);
        await Eventually.Holds(() => !cutOff.Status.IsReady, "it has lost its leader");
        using var patience = new CancellationTokenSource();
        Task wait = cutOff.WhenReadyAsync(patience.Token);
        cluster.Network.Heal();
        await wait.WaitAsync(Eventually.Limit);

        await leader.StopAsync();
        Assert.That(leader.Status.IsReady, Is.False);
        await Assert.ThrowsAsync<RaftStoppedException>(() => leader.WhenReadyAsync());
    }
}
