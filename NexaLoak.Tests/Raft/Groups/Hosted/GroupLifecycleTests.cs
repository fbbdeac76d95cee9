using System.Text;
using Microsoft.Extensions.DependencyInjection;
using NUnit.Framework;
using Raft.Core.Groups;
using Raft.Core.Groups.Catalog;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Storage;
using Raft.Transport.Grpc.Hosting;
using static NexaLoak.Tests.Groups.Hosted.GroupCluster;

namespace NexaLoak.Tests.Groups.Hosted;

[Parallelizable(ParallelScope.All)]
internal sealed class GroupLifecycleTests
{
    [Test]
    public async Task Concurrent_and_repeated_creations_give_one_group()
    {
        await using var cluster = new GroupCluster();
        await cluster.StartAsync(1, 2, 3);

        RaftGroup[] created = await Task.WhenAll(new[] { 1, 1, 2, 2, 3, 3 }.Select(node => cluster[node].CreateAsync("orders")));
        await WriteAsync(created[0], "one");

        Assert.That(created.Select(static group => group.Id).Distinct().Count(), Is.EqualTo(1));
        Assert.That(await cluster[1].CreateAsync("orders"), Is.SameAs(created[0]));
        Assert.That(await cluster.ReadAsync(3, "orders"), Is.EqualTo(new[] { "one" }));
        Assert.That(cluster.Disks.Values.Select(static disk => disk.Opens), Is.All.EqualTo(1));
        Assert.That(await cluster[2].GetAsync("Orders"), Is.Null);
        Assert.That(await cluster[2].RemoveAsync("Orders"), Is.False);
    }

    [Test]
    public async Task A_node_that_missed_a_creation_forms_a_majority_with_one_founder()
    {
        await using var cluster = new GroupCluster();
        await cluster.StartAsync(1, 2, 3);
        await cluster.WhenHealthyAsync(0);
        await cluster.StopAsync(3);
        await WriteAsync(await cluster[1].CreateAsync("orders"), "one");

        await cluster.StopAsync(1);
        await cluster.StartAsync(3);
        await WriteAsync((await cluster[3].GetAsync("orders"))!, "two");

        Assert.That(await cluster.ReadAsync(3, "orders"), Is.EqualTo(new[] { "one", "two" }));
    }

    [Test]
    public async Task A_stale_replica_does_not_touch_a_new_group_of_the_same_name()
    {
        await using var cluster = new GroupCluster();
        await cluster.StartAsync(1, 2, 3);
        RaftGroup old = await cluster[3].CreateAsync("orders");
        await WriteAsync(old, "old");
        cluster.Network.Isolate(NodeOf(3), [NodeOf(1), NodeOf(2)]);

        Assert.That(await cluster[1].RemoveAsync("orders"), Is.True);
        RaftGroup next = await cluster[2].CreateAsync("orders");
        await WriteAsync(next, "new");
        Task<ProposalResult> stale = old.Raft.ForwardAsync("stale"u8.ToArray()).AsTask();
        cluster.Network.Heal();

        await Assert.ThatAsync(() => stale, Throws.Exception);
        Assert.That(next.Id, Is.Not.EqualTo(old.Id));
        Assert.That(await cluster.ReadAsync(3, "orders"), Is.EqualTo(new[] { "new" }));
        await Eventually.Holds(() => cluster.Disks[3].Groups.Keys.SequenceEqual([next.Id]), "node 3 deletes the old replica");
        Assert.That(old.GetStateMachine<WordSet>().IsDisposed, Is.True);
    }

    [TestCase(100_000UL)]
    [TestCase(1UL)]
    public async Task A_node_that_missed_a_removal_deletes_its_replica(ulong catalogSnapshotEntries)
    {
        await using var cluster = new GroupCluster();
        cluster.Configure = options =>
        {
            options.Snapshots = options.Snapshots with { Entries = catalogSnapshotEntries };
            options.Consensus = options.Consensus with { TrailingEntries = 0, MaxTrailingEntries = 0 };
        };
        await cluster.StartAsync(1, 2, 3);
        RaftGroup[] groups = await cluster.CreateAsync(2);
        await cluster.WhenHealthyAsync(2);
        await cluster.StopAsync(3);
        await cluster[1].RemoveAsync("g0");

        await cluster.StartAsync(3);

        await Eventually.Holds(() => cluster.Disks[3].Groups.Keys.SequenceEqual([groups[1].Id]), "node 3 keeps only g1");
        await cluster.WhenHealthyAsync(1);
    }

    [Test]
    public async Task A_removal_waits_until_a_majority_has_deleted_and_survives_a_restart_of_all_nodes()
    {
        await using var cluster = new GroupCluster();
        await cluster.StartAsync(1, 2, 3);
        await cluster.CreateAsync(1);
        await cluster.WhenHealthyAsync(1);
        cluster.Disks[2].Gate = cluster.Disks[3].Gate = new TaskCompletionSource().Task;

        Task<bool> removal = cluster[1].RemoveAsync("g0");
        await Eventually.Holds(
            () => Record(cluster, "g0") is { Phase: GroupPhase.Removing, Nodes.Length: 1 },
            "node 1 reports its deletion"
        );
        await cluster.StopAsync(1, 2, 3);
        await Assert.ThatAsync(() => removal, Throws.TypeOf<RaftStoppedException>());
        cluster.Disks[2].Gate = cluster.Disks[3].Gate = Task.CompletedTask;
        await cluster.StartAsync(1, 2, 3);

        await cluster.WhenHealthyAsync(0);
        await Eventually.Holds(() => cluster.Disks.Values.All(static disk => disk.Groups.IsEmpty), "all nodes delete the group");
        Assert.That(cluster.Disks[1].Opens, Is.EqualTo(1), "the replay of the catalog must not bring a deleted replica back");
    }

    [Test]
    public async Task A_creation_survives_a_restart_of_all_nodes()
    {
        await using var cluster = new GroupCluster();
        await cluster.StartAsync(1, 2, 3);
        cluster.Disks[2].Gate = cluster.Disks[3].Gate = new TaskCompletionSource().Task;

        Task<RaftGroup> creation = cluster[1].CreateAsync("orders");
        await Eventually.Holds(() => cluster.Disks.Values.All(static disk => disk.Opens == 1), "all nodes open the group");
        Assert.That(cluster[1].Find("orders"), Is.Null);
        await cluster.StopAsync(1, 2, 3);
        await Assert.ThatAsync(() => creation, Throws.TypeOf<RaftStoppedException>());
        cluster.Disks[2].Gate = cluster.Disks[3].Gate = Task.CompletedTask;
        await cluster.StartAsync(1, 2, 3);

        await cluster.WhenHealthyAsync(1);
    }

    [Test]
    public async Task A_creation_whose_founders_left_is_reported_and_can_be_repeated()
    {
        await using var cluster = new GroupCluster();
        await cluster.StartAsync(1, 2, 3);
        cluster.Disks[2].Gate = cluster.Disks[3].Gate = new TaskCompletionSource().Task;
        Task<RaftGroup> creation = cluster[1].CreateAsync("orders");
        await Eventually.Holds(() => cluster.Disks[1].Opens == 1, "node 1 opens the group");

        await cluster.ChangeMembersAsync(ConfigurationChange.Empty.Remove(NodeOf(2)).Remove(NodeOf(3)), 1);

        await Eventually.Holds(
            () => cluster[1].GetHealth().Reason.EndsWith("create it again.", StringComparison.Ordinal),
            "the remedy is named"
        );
        Assert.That(await cluster[1].RemoveAsync("orders"), Is.True);
        await WriteAsync(await creation, "one");
    }

    [Test]
    public async Task Empty_replicas_never_begin_a_second_history()
    {
        await using var cluster = new GroupCluster();
        await cluster.StartAsync(1, 2, 3);
        RaftGroup group = await cluster[1].CreateAsync("orders");
        await WriteAsync(group, "one");
        await cluster.StopAsync(1, 2, 3);
        cluster.Disks[2].Groups.Clear();
        cluster.Disks[3].Groups.Clear();

        await cluster.StartAsync(2, 3);
        await Eventually.Holds(() => cluster[2].Find("orders") is not null && cluster[3].Find("orders") is not null, "both open the group");

        Assert.That(new[] { 2, 3 }.Select(node => cluster[node].Find("orders")!.Raft.Status.Configuration.IsEmpty), Is.All.True);
        Assert.That(cluster[2].GetHealth().State, Is.EqualTo(RaftHealthState.Unhealthy));
    }

    [Test]
    public async Task A_wiped_node_gets_all_groups_back_and_unknown_data_stays()
    {
        await using var cluster = new GroupCluster();
        await cluster.StartAsync(1, 2, 3);
        await Task.WhenAll((await cluster.CreateAsync(3)).Select(static group => WriteAsync(group, group.Name)));
        await cluster.WhenHealthyAsync(3);
        await cluster.StopAsync(3);
        cluster.Disks[3] = new MemoryGroupStorage { Groups = { [new GroupId(77)] = new MemoryStorage() } };

        await cluster.StartAsync(3);
        await cluster.WhenHealthyAsync(3);

        Assert.That(await cluster.ReadAsync(3, "g2"), Is.EqualTo(new[] { "g2" }));
        Assert.That(cluster.Disks[3].Groups.Keys, Has.Count.EqualTo(4).And.Contain(new GroupId(77)));
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task Requests_end_when_their_group_is_removed(bool sessions)
    {
        await using var cluster = new GroupCluster { UseGroups = raft => raft.UseGroups<WordSet>(sessions) };
        await cluster.StartAsync(1, 2, 3);
        RaftGroup[] replicas = await Task.WhenAll(new[] { 1, 2, 3 }.Select(node => cluster[node].CreateAsync("orders")));
        Task[] writers = [.. replicas.Select(WriteForeverAsync)];
        await Eventually.Holds(() => replicas[0].GetStateMachine<WordSet>().Words.Count > 2, "the writers run");

        await cluster[1].RemoveAsync("orders");

        foreach (Task writer in writers)
        {
            await Assert.ThatAsync(() => writer.WaitAsync(Eventually.Limit), Throws.TypeOf<RaftStoppedException>());
        }

        async Task WriteForeverAsync(RaftGroup group)
        {
            for (int i = 0; ; i++)
            {
                string word = $"{group.Raft.Id}-{i}";
                await (sessions ? ProposeAsync(group, word) : WriteAsync(group, word));
                await Task.Delay(1);
            }
        }

        static Task ProposeAsync(RaftGroup group, string word) =>
            RetryAsync(async () => await group.Client.ProposeAsync(Encoding.UTF8.GetBytes(word)));
    }

    [Test]
    public async Task Groups_follow_the_members_of_the_cluster()
    {
        await using var cluster = new GroupCluster();
        await cluster.StartAsync(1, 2, 3, 4);
        await Task.WhenAll((await cluster.CreateAsync(3)).Select(static group => WriteAsync(group, group.Name)));
        await cluster.WhenLeadingAsync(1, 1, 1, 0);

        await cluster.ChangeMembersAsync(ConfigurationChange.Empty.AddVoter(NodeOf(4), "http://127.0.0.1:4").Remove(NodeOf(1)), 2, 3, 4);
        await Eventually.Holds(() => cluster[4].List().Count(HasNewVoters) == 3, "all groups replace node 1 by node 4");
        await cluster.StopAsync(1, 2);

        await WriteAsync((await cluster[4].GetAsync("g1"))!, "later");
        Assert.That(await cluster.ReadAsync(4, "g1"), Is.EqualTo(new[] { "g1", "later" }));

        static bool HasNewVoters(RaftGroup group) =>
            group.Raft.Status is var status && $"{status.Configuration}" == "(2 3 4)" && status.CommitIndex >= status.ConfigurationIndex;
    }

    [Test]
    public async Task A_group_keeps_a_removed_node_until_its_other_replicas_work()
    {
        await using var cluster = new GroupCluster();
        await cluster.StartAsync(1, 2, 3);
        RaftGroup group = await cluster[1].CreateAsync("orders");
        await cluster.WhenHealthyAsync(1);
        await cluster.StopAsync(3);
        var open = new TaskCompletionSource();
        cluster.Disks[3].Gate = open.Task;
        await cluster.StartAsync(3);
        await WriteAsync(group, "one");
        RaftStatus before = group.Raft.Status;

        await cluster.ChangeMembersAsync(ConfigurationChange.Empty.Remove(NodeOf(2)), 1, 3);
        await Eventually.Holds(() => group.Raft.Status.LastIndex >= before.LastIndex + 2, "the group's leader tries the change again");
        await WriteAsync(group, "two");
        Assert.That(group.Raft.Status.ConfigurationIndex, Is.EqualTo(before.ConfigurationIndex));
        Assert.That(cluster[1].GetHealth().Reason, Does.Contain("not adopted"));

        open.SetResult();
        await Eventually.Holds(() => cluster[1].GetHealth().State == RaftHealthState.Healthy, "the group removes node 2");
        await cluster.StopAsync(2);
        await WriteAsync(group, "three");
    }

    [Test]
    public async Task Leaders_spread_again_after_a_node_returns()
    {
        await using var cluster = new GroupCluster();
        await cluster.StartAsync(1, 2, 3);
        await cluster.CreateAsync(12);
        await cluster.WhenLeadingAsync(4, 4, 4);

        await cluster.StopAsync(2);
        await cluster.WhenLeadingAsync(6, 6);
        await cluster.StartAsync(2);

        await cluster.WhenLeadingAsync(4, 4, 4);
    }

    [Test]
    public async Task A_node_of_lower_priority_gives_its_leaders_away()
    {
        await using var cluster = new GroupCluster();
        cluster.Configure = static options => options.Consensus = options.Consensus with { Priority = options.NodeId == 3 ? 50 : 100 };
        await cluster.StartAsync(1, 2, 3);
        await cluster.CreateAsync(6);
        await cluster.WhenHealthyAsync(6);
        await Eventually.RepeatAsync(MoveToThirdAsync, "node 3 leads a group");

        await cluster.WhenLeadingAsync(3, 3, 0);

        async Task<bool> MoveToThirdAsync()
        {
            Task move = Task.WhenAll(cluster[1].List().Select(group => group.Raft.TransferLeadershipAsync(NodeOf(3)).AsTask()));
            await move.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return cluster[1].List().Any(static group => group.Raft.Status.Leader == NodeOf(3));
        }
    }

    private static GroupRecord? Record(GroupCluster cluster, string name) =>
        cluster.Services(1).GetRequiredService<GroupCatalog>().State.Find(name);
}
