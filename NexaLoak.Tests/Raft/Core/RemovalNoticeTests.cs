using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Log;
using static NexaLoak.Tests.Core.MembershipText;

namespace NexaLoak.Tests.Core;

/// <summary>Who knows that the cluster has removed it, and from when on.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class RemovalNoticeTests
{
    private static readonly int Election = new RaftOptions().ElectionTicks;

    [TestCase("r1", 1)]
    [TestCase("r3", 3)]
    [TestCase("r4", 4)]
    public void A_node_that_follows_its_removal_knows_it_once_it_is_needed_no_more(string change, int removed)
    {
        TestCluster cluster = new TestCluster(Members("v1 v2 v3 l4")).Elect(1);
        cluster.Change(1, Change(change));
        cluster.Settle();
        Assert.That(Removed(cluster), Is.Empty, "it may still have to acknowledge or to hand over");
        cluster.Pass(5 * Election);
        Assert.That(Removed(cluster), Is.EqualTo(new[] { (ulong)removed }));
        Assert.That(cluster[removed].Core.KnownMembers, Is.EqualTo(cluster.Leader!.Core.Configuration));
    }

    /// <summary>Without it, the joint configuration could not be left.</summary>
    [Test]
    public void G8_a_node_whose_removal_is_not_committed_is_needed_however_long_that_takes()
    {
        TestCluster cluster = new TestCluster(Members("v1 v2 v3")).Elect(1);
        cluster.Loses = message => message.Type == MessageType.AppendResponse;
        cluster.Change(1, Change("r3"));
        cluster.Settle();
        cluster.Loses = message => TestCluster.Touches(message, 1);
        cluster.Pass(1);
        for (int i = 0; i < 20 * Election && cluster[2].Core.Role != Role.Leader; i++)
        {
            Assert.That(Removed(cluster), Is.Empty);
            cluster.Pass(1);
        }

        Assert.That(cluster.Sent.Any(message => message is { Type: MessageType.VoteResponse, From.Value: 3, Reject: false }), "its vote decided");
    }

    [TestCase("v3")]
    [TestCase("l3")]
    [TestCase("w3")]
    public void A_node_that_was_away_is_told_and_by_whom_the_cluster_goes_on(string role)
    {
        TestCluster cluster = new TestCluster(Members($"v1 v2 v5 {role}")).Elect(1);
        cluster.Loses = message => TestCluster.Touches(message, 3);
        cluster.Change(1, Change("r3"));
        cluster.Pass(8 * Election);
        Assert.That(Removed(cluster), Is.Empty, "it hears nothing");
        cluster.Loses = _ => false;
        PassAsking(cluster, 8 * Election);
        Assert.That(Removed(cluster), Is.EqualTo(new ulong[] { 3 }));
        Assert.That(cluster[3].Core.KnownMembers, Is.EqualTo(Members("v1 v2 v5")));

        int asked = cluster.Sent.Count(message => message.From.Value == 3);
        PassAsking(cluster, 10 * Election);
        Assert.That(cluster.Sent.Count(message => message.From.Value == 3), Is.EqualTo(asked), "it has nothing more to say");
    }

    /// <summary>Nodes of an older version name the removal, but not the members.</summary>
    [Test]
    public void A_notice_without_members_is_one_too()
    {
        TestNode node = new TestCluster(Members("v1 v2 v3"))[3];
        var notice = new Message { Type = MessageType.PreVoteResponse, From = new(1), To = new(3), Term = 1, Reject = true, LogIndex = 9 };
        node.Step(notice);
        node.Tick(2 * Election);
        Assert.That(node.Core.IsRemoved, Is.False);
        node.Tick(2 * Election);
        Assert.That((node.Core.IsRemoved, node.Core.KnownMembers), Is.EqualTo((true, Members("v1 v2 v3"))));
    }

    [TestCase("r3", 3)]
    [TestCase("r4", 4)]
    public void A_node_still_knows_it_after_a_restart_also_alone(string change, int removed)
    {
        TestCluster cluster = new TestCluster(Members("v1 v2 v3 l4")).Elect(1);
        cluster.Change(1, Change(change));
        cluster.Settle();
        cluster.Pass(Election);
        cluster[removed].Crash();
        PassAsking(cluster, 8 * Election);
        Assert.That(Removed(cluster), Is.EqualTo(new[] { (ulong)removed }));
    }

    [TestCase(false)]
    [TestCase(true)]
    public void A_node_that_is_added_again_is_a_member_again(bool knew)
    {
        TestCluster cluster = new TestCluster(Members("v1 v2 v3"), new RaftOptions { MaxAppendBytes = 1 }).Elect(1);
        cluster.Change(1, Change("r3"));
        cluster.Settle();
        cluster.Pass(knew ? 5 * Election : 1);
        Assert.That(cluster[3].Core.IsRemoved, Is.EqualTo(knew));
        cluster.Change(1, Change("v3"));
        cluster.Pass(2);
        Assert.That((cluster[3].Core.IsRemoved, cluster[3].Core.Configuration), Is.EqualTo((false, Members("v1 v2 v3"))));
        cluster.Pass(8 * Election);
        Assert.That(Removed(cluster), Is.Empty);
    }

    /// <summary>Its log holds committed configurations without it, and not yet the one that adds it.</summary>
    [Test]
    public void A_learner_that_waits_to_join_was_not_removed()
    {
        var cluster = new TestCluster(Members("v1 v2 v3"), new RaftOptions { MaxAppendBytes = 1 });
        cluster.Join(4);
        cluster.Elect(1);
        cluster.Change(1, Change("r3"));
        cluster.Settle();
        LogId added = cluster.Change(1, Change("l4"));
        cluster.Loses = message => message.To.Value == 4 && message.Entries.ToArray().Any(entry => entry.Index == added.Index);
        cluster.Pass(3);
        Assert.That((cluster[4].Core.Configuration, cluster[4].Core.IsConfigurationCommitted), Is.EqualTo((Members("v1 v2"), true)));

        cluster.Loses = message => TestCluster.Touches(message, 4);
        PassAsking(cluster, 10 * Election);
        cluster.Loses = message => TestCluster.Touches(message, 1);
        PassAsking(cluster, 10 * Election);
        Assert.That(cluster[4].Core.IsRemoved, Is.False);
    }

    /// <summary>Time passes as a node lets it pass.</summary>
    private static void PassAsking(TestCluster cluster, int ticks)
    {
        for (int i = 0; i < ticks; i++)
        {
            cluster.Pass(1);
            foreach (TestNode node in cluster.Nodes)
            {
                node.Core.AskForMembership();
            }

            cluster.Settle();
        }
    }

    private static IEnumerable<ulong> Removed(TestCluster cluster) => cluster.Nodes.Where(node => node.Core.IsRemoved).Select(node => node.Id.Value);
}
