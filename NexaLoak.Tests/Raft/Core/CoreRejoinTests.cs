using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Log;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Core;

/// <summary>What the core does about members that lost data, and about a leader with another history.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class CoreRejoinTests
{
    private static readonly NodeId Three = new(3);

    [Test]
    public void A_suspended_member_helps_neither_to_commit_nor_to_read_nor_to_stay_leader()
    {
        TestCluster cluster = new TestCluster(3).Elect(1);
        cluster.Loses = message => TestCluster.Touches(message, 2);
        cluster[1].Core.Suspend(Three);
        LogId command = cluster.Propose(1);
        cluster[1].Core.RequestRead();
        cluster.Pass(3);

        Assert.That(cluster[3].Core.LastLogId, Is.EqualTo(command), "it catches up");
        Assert.That(cluster[1].Core.CommitIndex, Is.EqualTo(1));
        Assert.That(cluster[1].Reads, Is.Empty);
        Assert.That(cluster[1].Core.RejoinedAt(Three), Is.Zero, "no majority without it has committed the marker");
        Assert.That(cluster[1].Core.TransferLeadership(Three), Is.EqualTo(TransferStatus.NoTarget));
        Assert.That(cluster.Pass(40)[1].Core.Role, Is.Not.EqualTo(Role.Leader));
    }

    [Test]
    public void It_counts_again_once_the_others_have_committed_its_marker()
    {
        TestCluster cluster = new TestCluster(3).Elect(1);
        cluster[1].Core.Suspend(Three);
        cluster.Pass(2);
        Assert.That(cluster[1].Core.RejoinedAt(Three), Is.EqualTo(2));

        cluster[1].Core.Readmit(Three);
        cluster.Loses = message => TestCluster.Touches(message, 2);
        LogId command = cluster.Propose(1);
        Assert.That(cluster.Settle()[1].Core.CommitIndex, Is.EqualTo(command.Index));
    }

    [TestCase(3, TestName = "A_node_that_knows_of_its_loss_neither_votes_nor_campaigns")]
    [TestCase(2, TestName = "A_candidate_that_knows_of_a_loss_does_not_count_that_vote")]
    public void No_leader_is_elected_with_its_vote(int knows)
    {
        var cluster = new TestCluster(3, learners: 0, id => new RaftOptions { Priority = id == 3 && knows == 2 ? 0 : 100 }, seed: 0)
        {
            Loses = message => TestCluster.Touches(message, 1),
        };
        cluster[knows].Core.Suspend(Three);
        Assert.That(cluster.Pass(100).Leader, Is.Null);
    }

    [Test]
    public void A_follower_does_not_acknowledge_another_entry_at_a_committed_index()
    {
        TestCluster cluster = new TestCluster(3).Elect(1);
        cluster.Propose(1);
        cluster.Pass(2);
        Entry[] other = [new Entry(9, 2, EntryType.NoOp, default)];

        List<Message> answers = cluster[2].Step(new Message
        {
            Type = MessageType.AppendRequest, From = Three, To = new NodeId(2), Term = 9, LogIndex = 1, LogTerm = 1, Entries = other,
        });

        Assert.That(answers, Is.Empty);
        Assert.That(cluster[2].Core.DivergentLeader, Is.EqualTo(Three));
    }
}
