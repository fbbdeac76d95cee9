using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Core;

/// <summary>Followers that are told that the process of their leader has ended.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class GoneLeaderTests
{
    [TestCase(1, 2)]
    [TestCase(2, 3)]
    [TestCase(3, 1)]
    public void The_next_in_the_circle_leads_before_a_tick_has_passed(int dead, int next)
    {
        TestCluster cluster = new TestCluster(3).Elect(dead);
        Report(cluster, dead);
        Assert.That((cluster[next].Core.Role, cluster[next].Core.Term), Is.EqualTo((Role.Leader, 2UL)));
    }

    /// <summary>The reports come in any order, and messages between them.</summary>
    [Test]
    public void Nobody_waits_for_whoever_hears_of_it_last([Values] bool nextHearsFirst)
    {
        TestCluster cluster = new TestCluster(3).Elect(1);
        cluster.Loses = message => TestCluster.Touches(message, 1);
        foreach (int follower in nextHearsFirst ? new[] { 2, 3 } : [3, 2])
        {
            cluster[follower].Core.OnGone(new NodeId(1));
            cluster.Settle();
        }

        Assert.That(cluster[2].Core.Role, Is.EqualTo(Role.Leader));
    }

    [Test]
    public void A_request_from_before_the_last_entries_is_not_refused_in_a_later_campaign()
    {
        TestCluster cluster = new TestCluster(3).Elect(1);
        cluster[2].Core.OnGone(new NodeId(1));
        cluster.Pass(2).Propose(1);
        cluster.Pass(1).Loses = message => TestCluster.Touches(message, 1);

        cluster[3].Core.OnGone(new NodeId(1));
        cluster[2].Core.OnGone(new NodeId(1));

        Assert.That(cluster.Settle()[2].Core.Role, Is.EqualTo(Role.Leader));
    }

    [Test]
    public void When_the_next_is_dead_too_the_one_after_it_has_its_turn()
    {
        TestCluster cluster = new TestCluster(5).Elect(1);
        cluster.Loses = message => TestCluster.Touches(message, 1) || TestCluster.Touches(message, 2);
        foreach (int follower in new[] { 3, 4, 5 })
        {
            cluster[follower].Core.OnGone(new NodeId(1));
        }

        cluster.Pass(3);
        Assert.That(cluster[3].Core.Role, Is.EqualTo(Role.Leader));
    }

    [Test]
    public void A_word_that_is_wrong_changes_nothing([Values] bool preVote, [Values(2, 3)] int misled)
    {
        TestCluster cluster = new TestCluster(3, new RaftOptions { PreVote = preVote }).Elect(1);
        cluster[misled].Core.OnGone(new NodeId(1));
        cluster.Pass(50);
        Assert.That((cluster[1].Core.Role, cluster[1].Core.Term, cluster[misled].Core.Leader.Value), Is.EqualTo((Role.Leader, 1UL, 1UL)));
    }

    [Test]
    public void The_end_of_another_follower_means_nothing()
    {
        TestCluster cluster = new TestCluster(3).Elect(1);
        cluster[2].Core.OnGone(new NodeId(3));
        Assert.That((cluster[2].Core.Role, cluster[2].Core.Leader.Value), Is.EqualTo((Role.Follower, 1UL)));
    }

    /// <summary>There is no leader to wait for. After a restart there may be one, which gets the time to say so.</summary>
    [Test]
    public void The_first_start_of_a_cluster_needs_no_timeout()
    {
        TestCluster cluster = new(3);
        cluster[1].Core.OnGone(NodeId.None);
        cluster.Settle();
        Assert.That(cluster[1].Core.Role, Is.EqualTo(Role.Leader));
        cluster[2].Core.ForgetLeader();
        cluster[2].Core.OnGone(NodeId.None);
        Assert.That(cluster[2].Drain(), Is.Empty);
    }

    private static void Report(TestCluster cluster, int dead)
    {
        cluster.Loses = message => TestCluster.Touches(message, dead);
        foreach (TestNode follower in cluster.Nodes.Where(node => node.Id.Value != (ulong)dead))
        {
            follower.Core.OnGone(new NodeId((ulong)dead));
        }

        cluster.Settle();
    }
}
