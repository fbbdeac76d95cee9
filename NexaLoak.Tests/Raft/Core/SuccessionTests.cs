using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Log;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Core;

/// <summary>Who takes over after a fast election or a transfer.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class SuccessionTests
{
    [TestCase(new[] { 100, 40, 40, 40, 100 }, 5)]
    [TestCase(new[] { 100, 20, 60, 61, 0 }, 4)]
    [TestCase(new[] { 40, 40, 40, 40, 40 }, 2)]
    [TestCase(new[] { 100, 0, 100, 100, 100 }, 3)]
    public void The_highest_priority_succeeds_a_dead_leader_at_once(int[] priorities, int successor)
    {
        var cluster = new TestCluster(5, learners: 0, id => new RaftOptions { Priority = priorities[id - 1] }, seed: 0);
        cluster.Elect(1).Pass(3);

        Assert.That(SuccessorOfTheFirst(cluster), Is.EqualTo(successor));
    }

    [Test]
    public void The_highest_priority_leads_a_new_cluster([Range(1, 5)] int first, [Range(0, 3)] int seed)
    {
        var cluster = new TestCluster(5, learners: 0, id => new RaftOptions { Priority = id == (ulong)first ? 100 : 80 }, (ulong)seed);
        foreach (TestNode node in cluster.Nodes)
        {
            node.Core.OnGone(NodeId.None);
        }

        Assert.That(cluster.Settle().Pass(10, until: () => cluster.Leader is not null).Leader?.Id.Value, Is.EqualTo(first));
    }

    [Test]
    public void Groups_with_different_rotations_choose_different_successors()
    {
        IEnumerable<int> successors = Enumerable.Range(0, 4)
            .Select(rotation => SuccessorOfTheFirst(new TestCluster(5, new RaftOptions { ElectionRotation = (ulong)rotation }).Elect(1)));

        Assert.That(successors, Is.EquivalentTo(new[] { 2, 3, 4, 5 }));
    }

    [Test]
    public void A_transfer_to_a_dead_member_is_refused_at_once([Values] bool isReportedGone)
    {
        TestCluster cluster = new TestCluster(3).Elect(1);
        cluster.Loses = message => TestCluster.Touches(message, 3);
        cluster.Pass(isReportedGone ? 0 : 11);
        if (isReportedGone)
        {
            cluster[1].Core.OnGone(new NodeId(3));
        }

        Assert.That(cluster[1].Core.TransferLeadership(new NodeId(3)), Is.EqualTo(TransferStatus.TargetUnreachable));
        cluster.Propose(1);
        cluster.Loses = _ => false;
        Assert.That(cluster.Pass(1)[1].Core.TransferLeadership(new NodeId(3)), Is.EqualTo(TransferStatus.Started));
    }

    [Test]
    public void A_leader_hands_over_only_when_its_commands_are_committed()
    {
        TestCluster cluster = new TestCluster(5).Elect(1);
        cluster.Loses = message => message.To.Value > 2;
        LogId command = cluster.Propose(1);
        cluster[1].Core.TransferLeadership(new NodeId(2));
        Assert.That(cluster.Settle().Sent.Select(message => message.Type), Has.No.Member(MessageType.TimeoutNowRequest));

        cluster.Loses = _ => false;
        Assert.That(cluster.Pass(2).Leader?.Id.Value, Is.EqualTo(2));
        Assert.That(cluster[1].Core.CommitIndex, Is.GreaterThanOrEqualTo(command.Index));
    }

    /// <summary>No tick passes.</summary>
    private static int SuccessorOfTheFirst(TestCluster cluster)
    {
        cluster.Loses = message => TestCluster.Touches(message, 1);
        TestNode[] followers = [.. cluster.Nodes.Skip(1)];
        Array.ForEach(followers, node => node.Core.OnGone(new NodeId(1)));
        cluster.Settle();
        return (int)followers.Single(node => node.Core.Role == Role.Leader).Id.Value;
    }
}
