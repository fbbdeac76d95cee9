using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Identity;
using Raft.Core.Node.Recovery;
using Raft.Core.Storage;

namespace NexaLoak.Tests.Node;

/// <summary>Wiped disks, and nodes with different histories.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class NodeIdentityTests
{
    [Test]
    public async Task A_cluster_gets_one_id_and_keeps_it_over_a_restart()
    {
        await using var cluster = new NodeCluster(3);
        ulong id = await IdOfAsync(cluster);
        await StopAllAsync(cluster);
        Array.ForEach(cluster.Ids, node => cluster.Start(node));

        Assert.That(cluster.Nodes.Select(node => node.Status.ClusterIdentity), Is.All.EqualTo(id));
    }

    [Test]
    public async Task A_cluster_gets_its_id_once_its_last_old_member_is_upgraded()
    {
        await using var cluster = new NodeCluster(0);
        NodeId[] ids = [new(1), new(2), new(3)];
        cluster.Tamper = message => message.From == ids[2] || message.To == ids[2] ? message with { Identity = default } : message;
        foreach (NodeId id in ids)
        {
            cluster.Storages[id] = new HangingStorage(new MemoryStorage());
            cluster.Start(id, configuration: new ClusterConfiguration(ids));
        }

        await cluster.ProposeAsync("mixed");
        await cluster.AllHaveApplied("mixed");
        Assert.That(cluster.Nodes.Select(node => node.Status.ClusterIdentity), Is.All.Zero);

        cluster.Tamper = message => message;
        await IdOfAsync(cluster);
    }

    [Test]
    public async Task A_wiped_member_rejoins_by_itself([Values] bool joins, [Values] bool wasLeader)
    {
        await using var cluster = new NodeCluster(3);
        await cluster.ProposeAsync("before");
        await IdOfAsync(cluster);
        NodeId leader = (await cluster.LeaderAsync()).Id;
        NodeId wiped = wasLeader ? leader : cluster.Ids.First(id => id != leader);
        await cluster.StopAsync(wiped);
        cluster.Storages[wiped] = new HangingStorage(new MemoryStorage());
        cluster.Start(wiped, configuration: joins ? ClusterConfiguration.Empty : null);

        await cluster.AllHaveApplied("before");
        await IdOfAsync(cluster);
        await cluster.StopAsync(cluster.Ids.First(id => id != wiped));
        await cluster.ProposeAsync("with its vote");
    }

    [Test]
    public async Task A_wiped_member_does_not_help_a_stale_one_to_lead_even_after_a_restart()
    {
        await using var cluster = new NodeCluster(3);
        await IdOfAsync(cluster);
        await cluster.StopAsync(cluster.Ids[0]);
        await cluster.ProposeAsync("acknowledged");
        await StopAllAsync(cluster);
        (NodeId stale, NodeId wiped, NodeId complete) = (cluster.Ids[0], cluster.Ids[1], cluster.Ids[2]);

        cluster.StartOn(wiped, new MemoryStorage());
        cluster.Start(stale);
        await Eventually.Holds(() => cluster[wiped].Status.IsRejoining, "the wiped node learns of its loss");
        await Eventually.Holds(() => !cluster.Storages[wiped].Recovered.Identity.IsEmpty, "it has stored that");
        await cluster.StopAsync(wiped);
        cluster.Start(wiped);
        Assert.That(RaftHealth.Evaluate(cluster[wiped].Status), Has.Property("State").EqualTo(RaftHealthState.Unhealthy));
        Assert.That(RaftHealth.Evaluate(cluster[wiped].Status).Reason, Does.Contain("lost data"));
        await Assert.ThatAsync(() => cluster[stale].ForwardAsync(NodeCluster.Command("x")).AsTask(), Throws.TypeOf<NotLeaderException>());

        cluster.Start(complete);
        await cluster.AllHaveApplied("acknowledged");
        await IdOfAsync(cluster);
    }

    [Test]
    public async Task Without_ids_a_wiped_follower_is_still_caught_up_by_the_same_leader([Values(0UL, 7UL)] ulong storageId)
    {
        await using var cluster = new NodeCluster(3) { Tamper = message => message with { Identity = default } };
        await cluster.ProposeAsync("before");
        await cluster.AllHaveApplied("before");
        NodeId leader = (await cluster.LeaderAsync()).Id;
        NodeId wiped = cluster.Ids.First(id => id != leader);
        await cluster.StopAsync(wiped);
        cluster.StartOn(wiped, new MemoryStorage { StorageId = storageId });

        await cluster.AllHaveApplied("before");
        await Eventually.Holds(() => cluster[wiped].Status is { IsReady: true, IsRejoining: false }, "it is readmitted");
    }

    [Test]
    public async Task A_member_that_is_restored_alone_is_refused_and_rejoins_once_emptied()
    {
        await using var cluster = new NodeCluster(3);
        byte[] backup = await BackUpAsync(cluster);
        await cluster.ProposeAsync("after the backup");
        NodeId restored = cluster.Ids[0];
        await cluster.StopAsync(restored);
        cluster.StartOn(restored, await RestoreAsync(backup, cluster));

        await Eventually.Holds(
            () => cluster.Nodes.All(node => node.Status.IdentityConflict is not null), "every node reports the conflict");
        RaftHealth health = RaftHealth.Evaluate(cluster[restored].Status);
        Assert.That(health.State, Is.EqualTo(RaftHealthState.Unhealthy));
        Assert.That(health.Reason, Does.Contain("different history").And.Contain("empty data directory"));
        await cluster.ProposeAsync("the majority goes on");
        Assert.That(cluster[cluster.Ids[1]].Status.Term, Is.LessThan(QuorumRecovery.TermGap));

        await cluster.StopAsync(restored);
        cluster.StartOn(restored, new MemoryStorage());
        await cluster.AllHaveApplied("after the backup");
        await IdOfAsync(cluster);
    }

    [Test]
    public async Task Members_that_are_restored_separately_form_one_cluster_that_refuses_an_old_node()
    {
        await using var cluster = new NodeCluster(3);
        byte[] backup = await BackUpAsync(cluster);
        ulong before = await IdOfAsync(cluster);
        await cluster.ProposeAsync("lost");
        ulong usedIndexes = cluster.Nodes.Max(node => node.Status.LastIndex);
        await StopAllAsync(cluster);
        cluster.StartOn(cluster.Ids[0], await RestoreAsync(backup, cluster));
        cluster.StartOn(cluster.Ids[1], await RestoreAsync(backup, cluster));
        cluster.Start(cluster.Ids[2]);

        await cluster.ProposeAsync("new");
        RaftStatus leader = (await cluster.LeaderAsync()).Status;
        Assert.That(leader.ClusterIdentity, Is.Not.EqualTo(before).And.Not.Zero);
        Assert.That(leader.BaseIndex, Is.GreaterThan(usedIndexes), "no index, and so no session ID, is used again");
        await Eventually.Holds(() => cluster[cluster.Ids[2]].Status.IdentityConflict is not null, "the old node is refused");
    }

    [Test]
    public async Task A_second_restore_of_one_backup_refuses_a_node_of_the_first()
    {
        await using var cluster = new NodeCluster(3);
        byte[] backup = await BackUpAsync(cluster);
        NodeId stale = cluster.Ids[2];
        await RestoreOnAsync(cluster.Ids);
        await cluster.ProposeAsync("first restore");
        await cluster.AllHaveApplied("first restore");
        await Eventually.Holds(() => RosterOf(stale)?.Admissions.Count == 3, "the node has stored every member's storage ID");
        await RestoreOnAsync(cluster.Ids[..2]);
        await cluster.ProposeAsync("second restore");

        cluster.Start(stale);

        await Eventually.Holds(
            () => cluster.Nodes.All(node => node.Status.IdentityConflict?.Contains("restored twice", StringComparison.Ordinal) == true),
            "every node reports the conflict");
        await cluster.ProposeAsync("the majority goes on");
        await cluster.StopAsync(stale);
        cluster.Join(stale);
        await cluster.AllHaveApplied("second restore");
        await IdOfAsync(cluster);

        StorageRoster? RosterOf(NodeId id) => IdentityRecord.Decode(cluster.Storages[id].Recovered.Identity.Span)?.Roster;

        async Task RestoreOnAsync(NodeId[] members)
        {
            await StopAllAsync(cluster);
            foreach (NodeId member in members)
            {
                cluster.StartOn(member, await RestoreAsync(backup, cluster));
            }
        }
    }

    [Test]
    public async Task A_second_bootstrap_halts_when_a_survivor_of_the_first_reaches_it()
    {
        await using var cluster = new NodeCluster(3);
        await cluster.ProposeAsync("first");
        await IdOfAsync(cluster);
        await StopAllAsync(cluster);
        cluster.StartOn(cluster.Ids[0], new MemoryStorage());
        cluster.StartOn(cluster.Ids[1], new MemoryStorage());
        await cluster.ProposeAsync("second");
        await cluster.AllHaveApplied("second");

        cluster.Start(cluster.Ids[2]);

        await Eventually.Holds(() => cluster[cluster.Ids[2]].Status.IdentityConflict is not null, "the survivor is refused");
        Assert.That(cluster[cluster.Ids[2]].Status.IdentityConflict, Does.Contain("This node has the original data"));
        Assert.That(cluster[cluster.Ids[2]].Status.IdentityConflict, Does.Contain("copy both data directories"));
        await Eventually.Holds(
            () => cluster.Ids[..2].All(id => RaftHealth.Evaluate(cluster[id].Status).Reason == LostDataRule.Explanation),
            "the new side halts, and says why");
        Assert.That(cluster.Nodes.Select(node => node.Status.Leader), Is.All.EqualTo(NodeId.None));
        Assert.That(cluster[cluster.Ids[2]].Status.Role, Is.Not.EqualTo(Role.Leader));
        Assert.That(cluster.Machines[cluster.Ids[2]].Commands, Has.No.Member("second"));
    }

    [Test]
    public async Task A_node_that_returns_on_its_old_directory_is_not_said_to_have_lost_data([Values] bool isRestored)
    {
        await using var cluster = new NodeCluster(3);
        byte[] backup = await BackUpAsync(cluster);
        await cluster.ProposeAsync("only in the old directories");
        await StopAllAsync(cluster);
        NodeId returning = cluster.Ids[2];
        HangingStorage original = cluster.Storages[returning];
        foreach (NodeId id in cluster.Ids)
        {
            cluster.StartOn(id, isRestored ? await RestoreAsync(backup, cluster) : new MemoryStorage());
        }

        await IdOfAsync(cluster);
        await cluster.StopAsync(returning);
        await cluster.ProposeAsync("only in the new directories");
        cluster.Storages[returning] = original;
        cluster.Start(returning);

        await Eventually.Holds(
            () => cluster.Nodes.All(node => node.Status.IdentityConflict is not null), "every node reports the conflict");
        await Eventually.Holds(
            () => !isRestored || cluster[returning].Status.IdentityConflict?.Contains("serves nothing", StringComparison.Ordinal) == true,
            "the restored leader has reached the old node");
        Assert.That(
            cluster.Nodes.Select(node => node.Status.IdentityConflict),
            Has.All.Contains("copy both data directories and decide which history to keep")
                .And.None.Contains("lost its data").And.None.Contains("original"));
    }

    [Test]
    public async Task A_sole_founder_that_is_wiped_and_bootstraps_again_stops_serving()
    {
        await using var cluster = new NodeCluster(1);
        (NodeId founder, NodeId two, NodeId three) = (cluster.Ids[0], new NodeId(2), new NodeId(3));
        cluster.Join(two);
        cluster.Join(three);
        await (await cluster.LeaderAsync()).ChangeMembershipAsync(ConfigurationChange.Empty.AddVoter(two).AddVoter(three));
        await cluster.ProposeAsync("kept");
        await IdOfAsync(cluster);
        await cluster.StopAsync(founder);
        cluster.Network.Isolate(founder, [two, three]);
        cluster.StartOn(founder, new MemoryStorage());
        await cluster[founder].WhenReadyAsync().WaitAsync(Eventually.Limit);

        cluster.Network.Heal();

        await Eventually.Holds(
            () => RaftHealth.Evaluate(cluster[founder].Status) is { State: RaftHealthState.Unhealthy } health
                && health.Reason.Contains("serves nothing", StringComparison.Ordinal),
            "the founder steps down, and says why");
        await Assert.ThatAsync(() => cluster[founder].ProposeAsync(default).AsTask(), Throws.TypeOf<NotLeaderException>());
        await cluster.StopAsync(founder);
        cluster.Join(founder);
        await cluster.AllHaveApplied("kept");
        await IdOfAsync(cluster);
    }

    [Test]
    public async Task A_wiped_majority_stops_the_cluster_until_the_survivor_is_recovered()
    {
        await using var cluster = new NodeCluster(3);
        await cluster.ProposeAsync("kept");
        await cluster.AllHaveApplied("kept");
        await IdOfAsync(cluster);
        await StopAllAsync(cluster);
        (NodeId survivor, NodeId[] wiped) = (cluster.Ids[0], cluster.Ids[1..]);
        cluster.Start(survivor);
        Array.ForEach(wiped, cluster.Join);
        await Eventually.Holds(
            () => cluster.Nodes.All(node => RaftHealth.Evaluate(node.Status).Reason.Contains("QuorumRecovery", StringComparison.Ordinal)),
            "every node names the remedy");

        await StopAllAsync(cluster);
        await QuorumRecovery.RecoverAsync(cluster.Storages[survivor], survivor, new ClusterConfiguration([survivor]));
        cluster.Start(survivor);
        Array.ForEach(wiped, cluster.Join);
        await cluster[survivor].WhenReadyAsync().WaitAsync(Eventually.Limit);
        await cluster[survivor].ChangeMembershipAsync(ConfigurationChange.Empty.AddVoter(wiped[0]).AddVoter(wiped[1]));

        await cluster.AllHaveApplied("kept");
        await IdOfAsync(cluster);
    }

    /// <summary>Waits until all nodes are ready and healthy under one cluster ID.</summary>
    private static async Task<ulong> IdOfAsync(NodeCluster cluster)
    {
        await Eventually.Holds(
            () => cluster.Nodes.All(node => node.Status is { IsReady: true, ClusterIdentity: not 0 } status
                && RaftHealth.Evaluate(status).State == RaftHealthState.Healthy),
            "every node is healthy and has the cluster's ID");
        return cluster.Nodes.Select(node => node.Status.ClusterIdentity).Distinct().Single();
    }

    private static async Task<byte[]> BackUpAsync(NodeCluster cluster)
    {
        await cluster.ProposeAsync("saved");
        await cluster.AllHaveApplied("saved");
        await IdOfAsync(cluster);
        using var file = new MemoryStream();
        await cluster.Nodes.First().BackupAsync(file);
        return file.ToArray();
    }

    private static async Task<MemoryStorage> RestoreAsync(byte[] backup, NodeCluster cluster)
    {
        var storage = new MemoryStorage();
        await ClusterBackup.RestoreAsync(new MemoryStream(backup), storage, new ClusterConfiguration(cluster.Ids));
        return storage;
    }

    private static async Task StopAllAsync(NodeCluster cluster)
    {
        foreach (RaftNode node in cluster.Nodes.ToArray())
        {
            await cluster.StopAsync(node.Id);
        }
    }
}
