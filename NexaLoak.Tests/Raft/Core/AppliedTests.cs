using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Log;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Core;

/// <summary>What members tell of their state machines, and who takes leadership over by it.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class AppliedTests
{
    private static readonly RaftOptions Defaults = new();

    [Test]
    public void Answers_tell_how_far_the_state_machine_is_and_members_that_do_not_say_are_unknown()
    {
        TestCluster cluster = new TestCluster(3).Elect(1);
        cluster[2].Core.OnApplied(0);
        cluster.Pass(1);
        Assert.That((cluster[1].Core.AppliedBy(new NodeId(2)), cluster[1].Core.AppliedBy(new NodeId(3))), Is.EqualTo(((ulong?)0, (ulong?)null)));

        cluster[2].Core.OnApplied(1);
        cluster.Propose(1);
        cluster.Settle();
        Assert.That(cluster[1].Core.AppliedBy(new NodeId(2)), Is.EqualTo(1));
        Assert.That(cluster[2].Core.AppliedBy(new NodeId(1)), Is.Null, "only a leader is told");
    }

    [Test]
    public void Leadership_goes_past_the_member_whose_state_machine_lags()
    {
        TestCluster cluster = Lagging(2);
        cluster[1].Core.TransferLeadership(NodeId.None);
        cluster.Settle();
        Assert.That(cluster[3].Core.Role, Is.EqualTo(Role.Leader));
    }

    [Test]
    public void A_named_target_is_waited_for_until_it_has_applied_what_was_committed()
    {
        TestCluster cluster = Lagging(2);
        cluster[1].Core.TransferLeadership(new NodeId(2));
        cluster.Pass(Defaults.ElectionTicks / 2);
        Assert.That((cluster[1].Core.Role, cluster[1].Core.TransferTarget.Value), Is.EqualTo((Role.Leader, 2UL)));
        Assert.That(cluster.Sent.Any(static message => message.Type == MessageType.TimeoutNowRequest), Is.False);

        cluster[2].Core.OnApplied(cluster[1].Core.CommitIndex);
        cluster.Pass(1);
        Assert.That(cluster[2].Core.Role, Is.EqualTo(Role.Leader));
    }

    [Test]
    public void A_target_that_never_catches_up_is_named_and_the_leader_leads_on()
    {
        TestCluster cluster = Lagging(2);
        cluster[1].Core.TransferLeadership(new NodeId(2));
        cluster.Pass(Defaults.ElectionTicks);
        Assert.That((cluster[1].Core.Role, cluster[1].Core.TransferTarget.Value, cluster[1].Core.LaggingTarget.Value), Is.EqualTo((Role.Leader, 0UL, 2UL)));
        cluster.Propose(1);
    }

    [Test]
    public void What_was_applied_since_the_last_heartbeat_is_asked_for_at_once()
    {
        TestCluster cluster = Lagging(2, 3);
        cluster[3].Core.OnApplied(cluster[1].Core.CommitIndex);
        cluster[1].Core.TransferLeadership(new NodeId(3));
        cluster.Settle();
        Assert.That(cluster[3].Core.Role, Is.EqualTo(Role.Leader), "no tick has passed");
    }

    [Test]
    public void Where_nobody_is_named_the_first_that_catches_up_takes_over()
    {
        TestCluster cluster = Lagging(2, 3);
        cluster[1].Core.TransferLeadership(NodeId.None);
        cluster.Settle();
        Assert.That(cluster[1].Core.TransferTarget.Value, Is.EqualTo(2));

        cluster[3].Core.OnApplied(cluster[1].Core.CommitIndex);
        cluster.Pass(1);
        Assert.That(cluster[3].Core.Role, Is.EqualTo(Role.Leader));
    }

    [Test]
    public void A_member_that_does_not_say_goes_before_one_that_lags_and_behind_one_that_keeps_up()
    {
        TestCluster cluster = new TestCluster(4).Elect(1);
        cluster[2].Core.OnApplied(0);
        cluster[4].Core.OnApplied(cluster[1].Core.CommitIndex);
        cluster.Pass(1);
        cluster[1].Core.TransferLeadership(NodeId.None);
        Assert.That(cluster[1].Core.TransferTarget.Value, Is.EqualTo(4));

        cluster = new TestCluster(3).Elect(1);
        cluster[2].Core.OnApplied(0);
        cluster.Pass(1);
        cluster[1].Core.TransferLeadership(NodeId.None);
        cluster.Settle();
        Assert.That(cluster[3].Core.Role, Is.EqualTo(Role.Leader));
    }

    [Test]
    public void A_member_that_is_silent_is_not_chosen_while_another_is_heard()
    {
        TestCluster cluster = new TestCluster(3).Elect(1);
        cluster.Loses = static message => TestCluster.Touches(message, 2);
        cluster.Pass(3 * Defaults.ElectionTicks);
        cluster[1].Core.TransferLeadership(NodeId.None);
        cluster.Settle();
        Assert.That(cluster[3].Core.Role, Is.EqualTo(Role.Leader));
    }

    [Test]
    public void A_leader_is_outrun_by_a_member_that_has_applied_more_or_does_not_say()
    {
        TestCluster cluster = Lagging(2, 3);
        cluster[1].Core.OnApplied(0);
        Assert.That(cluster[1].Core.IsOutrun, Is.False);
        cluster[3].Core.OnApplied(1);
        cluster.Pass(1);
        Assert.That(cluster[1].Core.IsOutrun, Is.True);

        TestCluster silent = new TestCluster(3).Elect(1);
        silent[1].Core.OnApplied(9);
        Assert.That(silent[1].Core.IsOutrun, Is.True);
        Assert.That(new TestCluster(1).Elect(1)[1].Core.IsOutrun, Is.False);
    }

    [Test]
    public void What_the_leader_says_is_committed_is_known_before_the_entries_are_here()
    {
        var node = new TestNode(2, new ClusterConfiguration([new NodeId(1), new NodeId(2)]), Defaults);
        var append = new Message
        {
            Type = MessageType.AppendRequest, From = new NodeId(1), To = new NodeId(2), Term = 1, LogIndex = 999_999, LogTerm = 1, Commit = 1_000_000,
        };
        node.Step(append);
        Assert.That((node.Core.CommitIndex, node.Core.LeaderCommitIndex), Is.EqualTo((0UL, 1_000_000UL)));

        node.Step(append with { Commit = ulong.MaxValue });
        node.Step(append with { Commit = 7 });
        Assert.That(node.Core.LeaderCommitIndex, Is.EqualTo(1_000_000), "neither an absurd number nor a late message counts");
        node.Step(append with { LogIndex = 0, LogTerm = 0, Commit = 1, Entries = new[] { TestNode.EntryOf(1, 1) } });
        Assert.That((node.Core.CommitIndex, node.Core.LeaderCommitIndex), Is.EqualTo((1UL, 1_000_000UL)));
    }

    /// <summary>Node 1 leads three that say how far they are; all have two entries, and the named ones have applied nothing.</summary>
    private static TestCluster Lagging(params int[] ids)
    {
        TestCluster cluster = new TestCluster(3).Elect(1);
        LogId last = cluster.Propose(1);
        cluster.Settle();
        for (int id = 1; id <= 3; id++)
        {
            cluster[id].Core.OnApplied(ids.Contains(id) ? 0 : last.Index);
        }

        return cluster.Pass(1);
    }
}
