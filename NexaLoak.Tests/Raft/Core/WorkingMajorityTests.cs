using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Core;

/// <summary>The core refuses a change whose new voters have no working majority.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class WorkingMajorityTests
{
    internal enum Fault
    {
        Silent,
        Rejoining,
        Behind,
    }

    private static IEnumerable<TestCaseData> Changes =>
        from fault in Enum.GetValues<Fault>()
        from row in new (string Members, string Change, bool IsSafe)[]
        {
            ("v1 v2 v3", "r2", false),
            ("v1 v2 v3", "r1", false),
            ("v1 v2 v3", "l2", false),
            ("v1 v2 v3", "r2 v4", false),
            ("v1 v2 v3", "w4", false),
            ("v1 v2 w3", "r2", false),
            ("v1 w2 v3 w4", "r1", false),
            ("v1 v2 v3", "r3", true),
            ("v1 v2 v3", "r3 w4", true),
            ("v1 v2 v3", "l4", true),
            ("v1 v2 v3 l4", "r2 v4", true),
            ("v1 v2 v3 v4 v5", "r2", true),
        }
        select new TestCaseData(fault, row.Members, row.Change).Returns(
            row.IsSafe ? ConfigurationStatus.Appended : ConfigurationStatus.NoWorkingMajority
        );

    [TestCaseSource(nameof(Changes))]
    public ConfigurationStatus A_change_must_not_depend_on_node_3_while_it_is(Fault fault, string members, string change)
    {
        TestCluster cluster = new TestCluster(MembershipText.Members(members), new RaftOptions { PromotionLag = 0 }).Elect(1);
        cluster.Loses = message => message.To.Value == 3 && (fault == Fault.Silent || !message.Entries.IsEmpty);
        if (fault == Fault.Rejoining)
        {
            cluster[1].Core.Suspend(new NodeId(3));
        }
        else if (fault == Fault.Behind)
        {
            cluster.Propose(1);
        }

        return cluster.Pass(12)[1].Core.ProposeConfiguration(MembershipText.Change(change), null, out _);
    }

    [Test]
    public void A_new_leader_does_not_rely_on_a_voter_that_it_never_heard()
    {
        var cluster = new TestCluster(MembershipText.Members("v1 v2 v3")) { Loses = message => TestCluster.Touches(message, 3) };
        Assert.That(
            cluster.Elect(1)[1].Core.ProposeConfiguration(MembershipText.Change("r2"), null, out _),
            Is.EqualTo(ConfigurationStatus.NoWorkingMajority)
        );
    }

    [Test]
    public void The_links_of_voters_that_cannot_test_them_are_assumed_to_work()
    {
        TestCluster cluster = new TestCluster(3).Elect(1);
        (RaftCore leader, ConfigurationChange change) = (cluster[1].Core, MembershipText.Change("r1"));
        cluster.Loses = message => !message.LinkTarget.IsNone;
        ulong marker = leader.AppendMarker();
        leader.TestLinks(change, marker);
        cluster.Settle();
        Assert.That(Propose(), Is.EqualTo(ConfigurationStatus.NoWorkingMajority));

        // An older version does not read the target.
        leader.TestLinks(change, marker);
        cluster.Post(cluster[1].Drain().Select(message => message with { LinkTarget = NodeId.None }));
        cluster.Settle();

        Assert.That(Propose(), Is.EqualTo(ConfigurationStatus.Appended));

        ConfigurationStatus Propose() => leader.ProposeConfiguration(change, expectedIndex: null, marker, unreached: [], out _);
    }
}
