using NexaLoak.Tests.Core;
using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Recovery;
using Raft.Jepsen.Simulation.Nodes;

namespace NexaLoak.Tests.Node;

/// <summary>Membership changes that overlap with faults, on real nodes in virtual time.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class SafeMembershipTests
{
    [Test]
    public void A_removal_waits_for_the_member_that_rejoins()
    {
        using DurableCluster cluster = Running(out DurableHost leader, out DurableHost wiped, out DurableHost other);
        wiped.Wipe();
        cluster.Network.DropLargeMessages(wiped.Id, 3 * NodeWorld.Second);
        wiped.Start();
        cluster.Until(() => leader.Node.Status.RejoiningMembers.Count == 1, "the leader notices the loss");

        ClusterConfiguration members = cluster.Await(Change(leader, $"r{other.Id}"));

        Assert.That(members.Voters, Is.EquivalentTo(new[] { leader.Id, wiped.Id }));
        cluster.Propose(1);
        cluster.UntilCaughtUp(wiped);
    }

    [TestCase("crash", "does not respond")]
    [TestCase("wipe", "lost data")]
    [TestCase("hung disk", "has not caught up")]
    public void A_fault_that_the_leader_has_not_noticed_yet_refuses_the_change(string fault, string reason)
    {
        using DurableCluster cluster = Running(out DurableHost leader, out DurableHost faulty, out DurableHost other);
        switch (fault)
        {
            case "crash":
                faulty.Crash();
                break;
            case "wipe":
                faulty.Wipe();
                cluster.Network.DropLargeMessages(faulty.Id, 100 * NodeWorld.Second);
                faulty.Start();
                break;
            default:
                faulty.Disk.HungUntil = cluster.World.Now + (100 * NodeWorld.Second);
                break;
        }

        Assert.That(Refusal(cluster, leader, $"r{other.Id}"), Does.Contain($"node {faulty.Id} {reason}"));
        cluster.Propose(1);
        Assert.That(cluster.Await(Change(leader, $"r{faulty.Id}")).Voters, Is.EquivalentTo(new[] { leader.Id, other.Id }));
    }

    [Test]
    public void A_change_does_not_rely_on_a_leader_whose_disk_hangs()
    {
        using DurableCluster cluster = Running(out DurableHost leader, out _, out DurableHost other);
        ClusterConfiguration before = leader.Node.Status.Configuration;
        leader.Disk.HungUntil = cluster.World.Now + (100 * NodeWorld.Second);

        Task<ClusterConfiguration> change = Change(leader, $"r{other.Id}");
        cluster.Pass(seconds: 20);

        Assert.That(cluster.Hosts.Select(host => host.Node.Status.Configuration), Is.All.EqualTo(before));
        Assert.That(change.IsFaulted, Is.True);
        cluster.Propose(1);
    }

    [Test]
    public void A_leader_keeps_its_vote_while_the_others_cannot_reach_each_other([Values("r", "l")] string kind, [Values] bool isOneWay)
    {
        using DurableCluster cluster = Running(out DurableHost leader, out DurableHost second, out DurableHost third);
        cluster.Network.Cut(second.Id, third.Id, 20 * NodeWorld.Second);
        cluster.Network.Cut(third.Id, second.Id, isOneWay ? 0 : 20 * NodeWorld.Second);

        Assert.That(Refusal(cluster, leader, $"{kind}{leader.Id}"), Does.Contain($"node {second.Id} does not reach node {third.Id}"));
        cluster.Propose(1);

        cluster.Pass(seconds: 20);
        Assert.That(cluster.Await(Change(leader, $"{kind}{leader.Id}")).Voters, Is.EqualTo(new[] { second.Id, third.Id }));
        cluster.Propose(1);
    }

    [Test]
    public void A_leader_leaves_if_some_of_the_others_can_elect_a_successor()
    {
        using DurableCluster cluster = new DurableCluster(4).Start();
        DurableHost leader = cluster.Leader;
        DurableHost[] others = [.. cluster.Hosts.Except([leader])];
        cluster.Network.Cut(others[0].Id, others[1].Id, 1000 * NodeWorld.Second);
        cluster.Network.Cut(others[0].Id, others[2].Id, 1000 * NodeWorld.Second);

        cluster.Await(Change(leader, $"r{leader.Id}"));
        leader.Crash();

        cluster.Propose(1);
    }

    [Test]
    public void The_removal_of_a_stranger_names_the_cause()
    {
        using DurableCluster cluster = Running(out DurableHost leader, out _, out _);
        Assert.That(
            () => cluster.Await(Change(leader, "r33")),
            Throws.TypeOf<MembershipChangeException>().With.Message.Contains("Node 33 is not a member")
        );
    }

    [Test]
    public void A_witness_that_the_majority_needs_must_run()
    {
        using DurableCluster cluster = new DurableCluster(1).Start();
        DurableHost leader = cluster.Leader;
        Assert.That(Refusal(cluster, leader, "w2"), Does.Contain("node 2 does not respond"));
        cluster.Propose(1);

        cluster.Add(ClusterConfiguration.Empty).Start();
        Assert.That(cluster.Await(Change(leader, "w2")), Is.EqualTo(MembershipText.Members("v1 w2")));
        cluster.Propose(1);
    }

    [Test]
    public void A_change_that_lost_its_majority_midway_is_undone_by_a_recovery([Range(1, 5)] int seed)
    {
        using DurableCluster cluster = Running(out DurableHost leader, out DurableHost wiped, out DurableHost other, seed);
        ClusterConfiguration before = leader.Node.Status.Configuration;
        Task<ClusterConfiguration> change = Change(leader, $"r{other.Id}");
        cluster.Until(() => leader.Node.Status.Configuration.IsJoint, "the change begins");
        wiped.Wipe();
        wiped.Start();
        Assert.Throws<OutcomeUnknownException>(() => cluster.Await(change));
        cluster.Pass(seconds: 20);
        Assert.That(RaftHealth.Evaluate(leader.Node.Status).Reason, Does.Contain("If they lost their data, recover an intact node"));

        cluster.Hosts.ForEach(host => host.Crash());
        wiped.Wipe();
        QuorumRecoveryPlan plan = new[] { leader, other }
            .Select(host => QuorumRecovery.Plan(host.Disk, host.Id, new ClusterConfiguration([host.Id])))
            .MaxBy(found => found.Last)!;
        cluster
            .Hosts.Single(host => host.Id == plan.Survivor)
            .Disk.Prepare(storage => QuorumRecovery.RecoverAsync(storage, plan.Survivor, plan.NonJoint, allowOthers: true));
        cluster.Start().Propose(1);

        cluster.Until(() => cluster.Hosts.All(host => host.Node.Status.IsReady && host.Lines.Count == 4), "all have every command");
        Assert.That(cluster.Hosts.Select(host => host.Node.Status.Configuration), Is.All.EqualTo(before));
    }

    [Test]
    public void A_change_whose_new_voters_are_lost_before_its_final_entry_commits_is_undone(
        [Values("r", "l")] string kind,
        [Range(1, 5)] int seed
    )
    {
        using DurableCluster cluster = Running(out DurableHost leader, out _, out _, seed);
        DurableHost[] old = [.. cluster.Hosts];
        DurableHost lost = cluster.Add(ClusterConfiguration.Empty);
        lost.Start();
        Task<ClusterConfiguration> change = Change(leader, $"v4 {kind}1 {kind}2 {kind}3");
        cluster.Until(() => leader.Node.Status.Configuration is { IsJoint: false, Voters.Count: 1 }, "the final entry is appended");
        lost.Wipe();
        Assert.Throws<OutcomeUnknownException>(() => cluster.Await(change));
        cluster.Pass(seconds: 20);

        cluster.Hosts.ForEach(host => host.Crash());
        QuorumRecoveryPlan plan = old.Select(host => QuorumRecovery.Plan(host.Disk, host.Id, new ClusterConfiguration([host.Id])))
            .MaxBy(found => found.Last)!;
        old.Single(host => host.Id == plan.Survivor)
            .Disk.Prepare(storage => QuorumRecovery.RecoverAsync(storage, plan.Survivor, plan.NonJoint, allowOthers: true));
        cluster.Start().Propose(1);

        cluster.Until(() => cluster.Hosts.All(host => host.Node.Status.IsReady && host.Lines.Count == 4), "all have every command");
        Assert.That(cluster.Hosts.Select(host => host.Node.Status.Configuration), Is.All.EqualTo(MembershipText.Members("v1 v2 v3 l4")));
    }

    [TestCase(2, "v1=a v2=b w3=c l4=d")]
    [TestCase(4, "v1=a l2=b v4=d w5=e")]
    public void A_recovery_keeps_the_voters_among_which_the_survivor_is(int survivor, string expected)
    {
        ConfigurationChanger.Apply(
            MembershipText.Members("v1=a v2=b w3=c l4=d"),
            MembershipText.Change("l2 r3 v4 w5=e"),
            out ClusterConfiguration joint
        );
        var plan = new QuorumRecoveryPlan
        {
            Survivor = new NodeId((ulong)survivor),
            Last = default,
            CommitIndex = 0,
            Before = joint,
            After = joint,
            Appended = default,
        };
        Assert.That(plan.NonJoint, Is.EqualTo(MembershipText.Members(expected)));
    }

    private static DurableCluster Running(out DurableHost leader, out DurableHost second, out DurableHost third, int seed = 1)
    {
        DurableCluster cluster = new DurableCluster(3, seed: (ulong)seed).Start();
        cluster.Propose(3);
        cluster.Pass(seconds: 2);
        (leader, second) = (cluster.Leader, cluster.Follower);
        third = cluster.Hosts.Except([leader, second]).Single();
        return cluster;
    }

    private static Task<ClusterConfiguration> Change(DurableHost leader, string change) =>
        leader.Node.ChangeMembershipAsync(MembershipText.Change(change)).AsTask();

    private static string Refusal(DurableCluster cluster, DurableHost leader, string change)
    {
        ClusterConfiguration before = leader.Node.Status.Configuration;
        MembershipChangeException refusal = Assert.Throws<MembershipChangeException>(() => cluster.Await(Change(leader, change)))!;
        Assert.That((refusal.Status, leader.Node.Status.Configuration), Is.EqualTo((ConfigurationStatus.NoWorkingMajority, before)));
        return refusal.Message;
    }
}
