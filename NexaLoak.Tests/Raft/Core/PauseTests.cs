using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Core;

/// <summary>Cores that got no ticks while real time went on.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class PauseTests
{
    [Test]
    public void A_leader_that_may_have_been_deposed_meanwhile_leads_no_more()
    {
        TestCluster cluster = new TestCluster(3).Elect(1);
        cluster[1].Core.OnPause();
        Assert.That((cluster[1].Core.Role, cluster[1].Core.Term, cluster[1].Core.Leader), Is.EqualTo((Role.Follower, 1UL, NodeId.None)));
        cluster.Pass(100, () => !cluster[1].Core.Leader.IsNone);
        Assert.That(cluster.Leader, Is.Not.Null);
    }

    [Test]
    public void A_candidate_does_not_win_by_votes_of_before()
    {
        TestCluster cluster = new TestCluster(3);
        cluster.Loses = message => message.Type == MessageType.VoteResponse;
        cluster[1].Core.Campaign();
        cluster.Settle();
        Assert.That(cluster[1].Core.Role, Is.EqualTo(Role.Candidate));
        cluster[1].Core.OnPause();
        cluster.Post(cluster.Sent.Where(message => message.Type == MessageType.VoteResponse).ToArray());
        cluster.Loses = _ => false;
        cluster.Settle();
        Assert.That(cluster[1].Core.Role, Is.EqualTo(Role.Follower));
    }

    [TestCase(1, true)]
    [TestCase(3, false)]
    public void A_leader_that_can_not_be_deposed_or_need_not_know_leads_on(int voters, bool checkQuorum)
    {
        TestCluster cluster = new TestCluster(voters, new RaftOptions { CheckQuorum = checkQuorum }).Elect(1);
        cluster[1].Core.OnPause();
        Assert.That(cluster[1].Core.Role, Is.EqualTo(Role.Leader));
    }

    /// <summary>Where there is no pre-vote, a campaign would depose a leader that was there all the time.</summary>
    [Test]
    public void A_follower_gives_its_leader_the_time_to_be_heard()
    {
        var options = new RaftOptions { PreVote = false };
        TestCluster cluster = new TestCluster(3, options).Elect(1);
        cluster[2].Tick(options.ElectionTicks - 1);
        cluster[2].Core.OnPause();
        cluster[2].Tick(options.ElectionTicks - 1);
        Assert.That(cluster[2].Core.Role, Is.EqualTo(Role.Follower));
        cluster.Pass(3 * options.ElectionTicks);
        Assert.That((cluster[1].Core.Role, cluster[1].Core.Term), Is.EqualTo((Role.Leader, 1UL)));
    }
}
