using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;

namespace NexaLoak.Tests.Core;

/// <summary>A replica whose state has diverged disturbs no election.</summary>
internal sealed class DivergedElectionTests
{
    [Test]
    public void It_starts_no_term_and_votes_for_another_node()
    {
        TestCluster cluster = new TestCluster(MembershipText.Members("v1 v2 v3"), new RaftOptions { PreVote = false }).Elect(1);
        cluster[3].Core.SetDiverged(new NodeId(3), isDiverged: true);
        ulong term = cluster[3].Core.Term;

        cluster.Loses = message => TestCluster.Touches(message, 3);
        Assert.That(cluster.Pass(50)[3].Core.Term, Is.EqualTo(term));

        cluster.Loses = message => TestCluster.Touches(message, 1);
        Assert.That(cluster.Pass(50)[3].Core.Leader, Is.EqualTo(new NodeId(2)));
    }
}
