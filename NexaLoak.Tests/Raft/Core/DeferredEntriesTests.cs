using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Core;

/// <summary>Counts the appends of a leader that may defer messages. Node 2 always answers before node 3.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class DeferredEntriesTests
{
    private const int Batches = 10;
    private const int Busy = 16;

    [TestCase(Busy, 2)]
    [TestCase(Busy - 1, Batches)]
    public void Only_a_busy_leader_combines_the_batches_for_a_member_outside_the_quorum(int entries, int appendsToSlower)
    {
        TestCluster cluster = Deferring();
        Write(cluster, entries, Batches);
        Assert.That(cluster[1].Core.CommitIndex, Is.EqualTo(cluster[1].Core.LastLogId.Index));

        EndInterval(cluster);
        Assert.That((AppendsTo(cluster, 2), AppendsTo(cluster, 3)), Is.EqualTo((Batches, appendsToSlower)));
        Assert.That(cluster[3].Core.CommitIndex, Is.EqualTo(cluster[1].Core.LastLogId.Index));
    }

    [Test]
    public void When_the_quorum_fails_the_other_member_takes_over_after_one_interval()
    {
        TestCluster cluster = Deferring();
        RaftCore leader = cluster[1].Core;
        Write(cluster, Busy);
        cluster.Loses = message => TestCluster.Touches(message, 2);
        Write(cluster, Busy);
        Assert.That(leader.LastLogId.Index - leader.CommitIndex, Is.EqualTo(Busy));

        EndInterval(cluster);
        Write(cluster, Busy);
        Assert.That(leader.CommitIndex, Is.EqualTo(leader.LastLogId.Index));
    }

    [Test]
    public void A_caller_on_the_other_member_does_not_wait_for_the_interval()
    {
        TestCluster cluster = Deferring();
        Write(cluster, Busy, Batches);
        cluster[1].Core.AwaitedIndex = cluster[1].Core.LastLogId.Index;
        Assert.That(cluster.Settle()[3].Core.CommitIndex, Is.EqualTo(cluster[1].Core.LastLogId.Index));
    }

    [Test]
    public void A_transfer_to_the_other_member_does_not_wait_for_the_interval()
    {
        TestCluster cluster = Deferring();
        Write(cluster, Busy, Batches);
        cluster[1].Core.TransferLeadership(new NodeId(3));
        Assert.That(cluster.Settle()[3].Core.Role, Is.EqualTo(Role.Leader));
    }

    [Test]
    public void A_member_that_flow_control_holds_back_catches_up_within_one_interval()
    {
        TestCluster cluster = Deferring(new RaftOptions { MaxInflightMessages = 1, MaxAppendBytes = 1024 });
        Write(cluster, Busy, Batches);
        Assert.That(cluster[3].Core.LastLogId, Is.LessThan(cluster[1].Core.LastLogId));

        EndInterval(cluster);
        Assert.That(cluster[3].Core.LastLogId, Is.EqualTo(cluster[1].Core.LastLogId));
    }

    [Test]
    public void A_learner_gets_every_batch_at_once()
    {
        TestCluster cluster = Deferring(learners: 1);
        Write(cluster, Busy, Batches);
        Assert.That(AppendsTo(cluster, 4), Is.EqualTo(Batches));
    }

    private static TestCluster Deferring(RaftOptions? options = null, int learners = 0)
    {
        TestCluster cluster = new TestCluster(3, options, learners).Elect(1);
        cluster[1].Core.IsDeferring = true;
        cluster.Sent.Clear();
        return cluster;
    }

    private static void Write(TestCluster cluster, int entries, int batches = 1)
    {
        for (int batch = 0; batch < batches; batch++)
        {
            for (int entry = 0; entry < entries; entry++)
            {
                Assert.That(cluster[1].Core.Propose(new byte[1], forward: false, out _), Is.EqualTo(ProposalStatus.Appended));
            }

            cluster.Settle();
        }
    }

    // Under load, the next interval begins right after the leader has sent what waited.
    private static void EndInterval(TestCluster cluster)
    {
        cluster[1].Core.IsDeferring = false;
        cluster.Post(cluster[1].Drain());
        cluster[1].Core.IsDeferring = true;
        cluster.Settle();
    }

    private static int AppendsTo(TestCluster cluster, ulong member) =>
        cluster.Sent.Count(message => message.To.Value == member && !message.Entries.IsEmpty);
}
