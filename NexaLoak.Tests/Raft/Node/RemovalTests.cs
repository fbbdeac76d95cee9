using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Events;

namespace NexaLoak.Tests.Node;

/// <summary>What a running node does once its cluster has removed it.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class RemovalTests
{
    [Test]
    public async Task A_removed_node_says_so_and_stays()
    {
        await using var cluster = new NodeCluster(3);
        RaftNode leader = await cluster.LeaderAsync();
        RaftNode leaving = cluster.Nodes.First(node => node != leader);
        Task<RemovedFromCluster> told = RemovalAsync(leaving);

        ClusterConfiguration members = await leader.ChangeMembershipAsync(ConfigurationChange.Empty.Remove(leaving.Id));

        Assert.That((await told.WaitAsync(Eventually.Limit)).Members, Is.EqualTo(members));
        await Eventually.Holds(() => leaving.Status.IsRemoved, "the status says so");
        Assert.That(RaftHealth.Evaluate(leaving.Status).Reason, Does.Contain("has removed this node").And.Contains($"{members}"));
        Assert.That(leaving.Completion.IsCompleted, Is.False);
        await leaving.ReadBarrierAsync(ReadConsistency.Stale);
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task A_node_that_shall_stop_when_it_is_removed_does_without_a_failure(bool leads)
    {
        await using var cluster = new NodeCluster(3, configure: options => options with { StopWhenRemoved = true });
        RaftNode leader = await cluster.LeaderAsync();
        RaftNode leaving = leads ? leader : cluster.Nodes.First(node => node != leader);
        ValueTask<ClusterConfiguration> change = leader.ChangeMembershipAsync(ConfigurationChange.Empty.Remove(leaving.Id));

        await leaving.Completion.WaitAsync(Eventually.Limit);

        Assert.That((await change).Contains(leaving.Id), Is.False);
        Assert.That((leaving.Status.IsRemoved, leaving.Status.Failure), Is.EqualTo((true, (Exception?)null)));
        RaftStoppedException? refusal = await Assert.ThrowsAsync<RaftStoppedException>(async () => await leaving.ProposeAsync(NodeCluster.Command("x")));
        Assert.That(refusal!.InnerException, Is.InstanceOf<RemovedFromClusterException>());
        Assert.That(refusal.Message, Does.Contain("The cluster has removed this node; its members are"));
        await Assert.ThrowsAsync<RaftStoppedException>(async () => await leaving.ReadBarrierAsync(ReadConsistency.Linearizable));
        await cluster.StopAsync(leaving.Id);
        await cluster.ProposeAsync("goes on");
        await cluster.AllHaveApplied("goes on");
    }

    [Test]
    public async Task A_node_that_was_removed_while_it_was_away_is_told_who_is_left()
    {
        await using var cluster = new NodeCluster(3);
        RaftNode leader = await cluster.LeaderAsync();
        NodeId away = cluster.Ids.First(id => id != leader.Id);
        await cluster.StopAsync(away);
        ClusterConfiguration? members = null;
        await Eventually.HoldsAsync(
            async () =>
            {
                try
                {
                    members = await (await cluster.LeaderAsync()).ChangeMembershipAsync(ConfigurationChange.Empty.Remove(away));
                    return true;
                }
                catch (Exception error) when (error is NotLeaderException or OutcomeUnknownException or MembershipChangeException)
                {
                    return false;
                }
            },
            "the node is removed");

        // Events are not kept for those who subscribe later.
        cluster.Network.Isolate(away, cluster.Ids);
        cluster.Start(away);
        Task<RemovedFromCluster> told = RemovalAsync(cluster[away]);
        cluster.Network.Heal();

        Assert.That((await told.WaitAsync(Eventually.Limit)).Members, Is.EqualTo(members));
        Assert.That(cluster[away].Status.Configuration, Is.EqualTo(members));
    }

    private static async Task<RemovedFromCluster> RemovalAsync(RaftNode node)
        => (RemovedFromCluster)await node.WatchAsync().FirstAsync(what => what is RemovedFromCluster);
}
