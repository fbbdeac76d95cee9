using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Replication;

namespace NexaLoak.Tests.Transport;

/// <summary>Membership changes with addresses that are wrong, or that the majority depends on.</summary>
[Slow]
[Parallelizable(ParallelScope.All)]
internal sealed class AddressChangeTests
{
    [Test]
    public async Task A_voter_that_the_majority_needs_must_answer_at_its_new_address([Values] bool leads)
    {
        await using HostedCluster cluster = Create(2);
        int leader = await StartAsync(cluster);
        int moved = leads ? leader : 3 - leader;
        var id = new NodeId((ulong)moved);
        ClusterConfiguration before = cluster.Node(leader).Status.Configuration;
        ConfigurationChange toNobody = ConfigurationChange.Empty.UpdateAddress(id, $"https://{LoopbackPort.Reserve()}");
        ConfigurationChange toOtherNode = ConfigurationChange.Empty.AddVoter(id, $"https://{cluster.Addresses[3 - moved]}");

        foreach (
            MembershipChangeException refusal in await Task.WhenAll(RefusalAsync(cluster, toNobody), RefusalAsync(cluster, toOtherNode))
        )
        {
            Assert.That(refusal.Status, Is.EqualTo(ConfigurationStatus.NoWorkingMajority));
            Assert.That(refusal.Message, Does.Contain($"node {moved} does not answer at https://"));
        }

        Assert.That(cluster.Node(leader).Status.Configuration, Is.EqualTo(before));
        await using var proxy = new FreezableProxy(cluster.Addresses[moved]);
        string alias = $"https://{proxy.EndPoint}";
        Assert.That((await ChangeAsync(cluster, ConfigurationChange.Empty.UpdateAddress(id, alias))).Addresses[id], Is.EqualTo(alias));
        await cluster.WriteAsync("after");
    }

    [Test]
    public async Task A_node_that_is_down_can_be_moved_while_the_others_are_a_majority()
    {
        await using HostedCluster cluster = Create(3);
        int moved = (await StartAsync(cluster) % 3) + 1;
        await cluster.StopAsync(moved);
        cluster.Addresses[moved] = cluster.EndPoints[moved] = LoopbackPort.Reserve();

        await ChangeAsync(
            cluster,
            ConfigurationChange.Empty.UpdateAddress(new NodeId((ulong)moved), $"https://{cluster.Addresses[moved]}")
        );

        await cluster.StartAsync(moved);
        await cluster.WriteAsync("after");
        await cluster.AllHold(["before", "after"]);
    }

    [Test]
    public async Task A_learner_with_a_wrong_address_becomes_a_voter_at_the_right_one([Values] bool isSeparateStep)
    {
        await using HostedCluster cluster = Create(3);
        int learner = (await StartAsync(cluster) % 3) + 1;
        var id = new NodeId((ulong)learner);
        string address = $"https://{cluster.Addresses[learner]}";
        await ChangeAsync(cluster, ConfigurationChange.Empty.AddLearner(id, $"https://{LoopbackPort.Reserve()}"));
        await cluster.WriteAsync("missed");
        await Eventually.HoldsAsync(
            async () =>
                cluster.Node(await cluster.LeaderAsync()).Status.Peers.Any(peer => peer.Id == id && peer.State != ProgressState.Replicate),
            "the leader notices that the learner does not respond"
        );

        ConfigurationChange none = ConfigurationChange.Empty;
        ClusterConfiguration members = await ChangeAsync(
            cluster,
            isSeparateStep ? none.AddVoter(id).UpdateAddress(id, address) : none.AddVoter(id, address)
        );

        Assert.That((members.IsVoter(id), members.Addresses[id]), Is.EqualTo((true, address)));
        await cluster.AllHold(["before", "missed"]);
    }

    [Test]
    public async Task A_malformed_address_is_refused_and_the_only_voter_may_move()
    {
        await using HostedCluster cluster = Create(1);
        await StartAsync(cluster);

        MembershipChangeException refusal = await RefusalAsync(
            cluster,
            ConfigurationChange.Empty.AddVoter(new NodeId(5), "htp:/127.0.0.1:1")
        );

        Assert.That(refusal.Message, Does.Contain("address of node 5").And.Contain("htp:/127.0.0.1:1"));
        ConfigurationChange move = ConfigurationChange.Empty.UpdateAddress(new NodeId(1), $"https://{LoopbackPort.Reserve()}");
        Assert.That((await ChangeAsync(cluster, move)).Members, Has.Count.EqualTo(1));
    }

    /// <summary>Only node 1 campaigns, and it stays in office however long the handshake at a new address takes.</summary>
    private static HostedCluster Create(int nodes) =>
        new(nodes)
        {
            Configure = static options =>
                options.Consensus = new RaftOptions { Priority = options.NodeId == 1 ? 100 : 0, CheckQuorum = false },
        };

    private static async Task<int> StartAsync(HostedCluster cluster)
    {
        await cluster.StartAsync();
        await cluster.WriteAsync("before");
        await cluster.AllHold(["before"]);
        return await cluster.LeaderAsync();
    }

    private static async Task<ClusterConfiguration> ChangeAsync(HostedCluster cluster, ConfigurationChange change) =>
        await cluster.Node(await cluster.LeaderAsync()).ChangeMembershipAsync(change).AsTask().WaitAsync(TimeSpan.FromMinutes(1));

    private static async Task<MembershipChangeException> RefusalAsync(HostedCluster cluster, ConfigurationChange change)
    {
        try
        {
            throw new AssertionException($"The change led to {await ChangeAsync(cluster, change)}.");
        }
        catch (MembershipChangeException refusal)
        {
            return refusal;
        }
    }
}
