using Microsoft.Extensions.DependencyInjection;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using static NexaLoak.Tests.Groups.Hosted.GroupCluster;

namespace NexaLoak.Tests.Groups.Hosted;

/// <summary>A second change of the members, while a group waits for node 4, which cannot open its replica.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class SuccessiveChangeTests
{
    [Test]
    public async Task A_change_that_would_leave_a_group_without_a_voter_waits_for_the_group()
    {
        var open = new TaskCompletionSource();
        await using GroupCluster cluster = await StartAsync(open.Task);
        await cluster.ChangeMembersAsync(Add(4).Remove(NodeOf(1)).Remove(NodeOf(2)).Remove(NodeOf(3)), 4);
        await cluster.StartAsync(5);
        IRaft fourth = cluster.Services(4).GetRequiredService<IRaft>();
        await Eventually.Holds(() => fourth.Status is { Role: Role.Leader, IsReady: true }, "node 4 leads the catalog");
        ConfigurationChange second = Add(5).Remove(NodeOf(4));

        await Assert.ThatAsync(
            () => fourth.ChangeMembershipAsync(second).AsTask(),
            Throws.TypeOf<MembershipChangeException>().With.Message.Contains("Group g0 has no leader or has not adopted")
        );

        open.SetResult();
        await cluster.ChangeMembersAsync(second, 5);
        await HasVotersAsync(cluster, node: 5, voters: [5]);
        Assert.That(await cluster.ReadAsync(5, "g0"), Is.EqualTo(["kept"]));
    }

    [Test]
    public async Task A_group_that_a_removed_node_leads_follows_the_next_change()
    {
        await using GroupCluster cluster = await StartAsync(new TaskCompletionSource().Task);
        int leader = 0;
        await Eventually.Holds(() => (leader = (int)cluster[1].Find("g0")!.Raft.Status.Leader.Value) > 0, "the group has a leader");
        int[] others = [.. Enumerable.Range(1, 3).Except([leader])];
        await cluster.ChangeMembersAsync(Add(4).Remove(NodeOf(leader)), [.. others, 4]);
        await Eventually.Holds(() => cluster.Services(leader).GetRequiredService<IRaft>().Status.IsRemoved, "it knows of its removal");

        await cluster.ChangeMembersAsync(ConfigurationChange.Empty.Remove(NodeOf(4)), others);

        await HasVotersAsync(cluster, others[0], others);
    }

    [Test]
    public async Task A_group_without_a_leader_keeps_its_majority_in_the_cluster()
    {
        await using GroupCluster cluster = await StartAsync(Task.CompletedTask);
        await cluster.StopAsync(2, 3);
        cluster.Disks[2].Gate = cluster.Disks[3].Gate = new TaskCompletionSource().Task;
        await cluster.StartAsync(2, 3);
        await Eventually.Holds(() => cluster[1].Find("g0")!.Raft.Status.Leader.IsNone, "the group has no leader");
        ConfigurationChange change = ConfigurationChange.Empty.Remove(NodeOf(2)).Remove(NodeOf(3));

        string? objection = cluster.Services(1).GetRequiredService<RaftNode>().ChangeGuard!(Founders, Apply(change));

        Assert.That(objection, Does.StartWith("Group g0 has no leader"));
        Assert.That(
            cluster.Services(1).GetRequiredService<RaftNode>().ChangeGuard!(Founders, Apply(ConfigurationChange.Empty.Remove(NodeOf(3)))),
            Is.Null
        );

        static ClusterConfiguration Apply(ConfigurationChange change)
        {
            Assert.That(ConfigurationChanger.Apply(Founders, change, out ClusterConfiguration next), Is.Null);
            return next;
        }
    }

    private static ClusterConfiguration Founders => new([NodeOf(1), NodeOf(2), NodeOf(3)]);

    private static ConfigurationChange Add(int node) => ConfigurationChange.Empty.AddVoter(NodeOf(node), $"http://127.0.0.1:{node}");

    private static Task HasVotersAsync(GroupCluster cluster, int node, int[] voters) =>
        Eventually.Holds(
            () => cluster[node].Find("g0")?.Raft.Status.Configuration.Equals(new ClusterConfiguration(voters.Select(NodeOf))) == true,
            "the group has the cluster's members"
        );

    private static async Task<GroupCluster> StartAsync(Task open)
    {
        var cluster = new GroupCluster { Configure = static options => options.Groups = options.Groups with { BalanceLeaders = false } };
        cluster.Disks[4] = new MemoryGroupStorage { Gate = open };
        await cluster.StartAsync(1, 2, 3, 4);
        await WriteAsync((await cluster.CreateAsync(1))[0], "kept");
        return cluster;
    }
}
