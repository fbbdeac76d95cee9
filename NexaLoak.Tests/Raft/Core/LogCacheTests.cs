using NUnit.Framework;
using Raft.Core.Consensus;

namespace NexaLoak.Tests.Core;

/// <summary>The cache keeps the entries that the state machine or a follower still needs, and few others.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class LogCacheTests
{
    private const int Entries = 4096;

    [Test]
    public void Entries_leave_memory_once_they_are_applied_and_replicated()
    {
        TestCluster cluster = Fill(new TestCluster(3).Elect(1));
        Assert.That(cluster.Nodes.Select(CachedEntries), Is.All.GreaterThanOrEqualTo(Entries));

        Apply(cluster);
        Assert.That(cluster.Nodes.Select(CachedEntries), Is.All.InRange(200, 800));
    }

    [Test]
    public void The_leader_keeps_the_entries_that_a_follower_lacks()
    {
        TestCluster cluster = new TestCluster(3).Elect(1);
        cluster.Loses = static message => TestCluster.Touches(message, 3);
        Apply(Fill(cluster));
        Assert.That(CachedEntries(cluster[1]), Is.GreaterThanOrEqualTo(Entries));
    }

    private static TestCluster Fill(TestCluster cluster)
    {
        for (int i = 0; i < Entries; i++)
        {
            Assert.That(cluster[1].Core.Propose(new byte[1024], forward: false, out _), Is.EqualTo(ProposalStatus.Appended));
        }

        return cluster.Settle();
    }

    private static void Apply(TestCluster cluster)
    {
        foreach (TestNode node in cluster.Nodes)
        {
            node.Core.OnApplied(node.Core.CommitIndex);
        }

        cluster.Settle();
    }

    private static int CachedEntries(TestNode node) =>
        Enumerable.Range(1, (int)node.Core.LastLogId.Index).Count(i => !node.Core.CachedEntries((ulong)i, (ulong)i).IsEmpty);
}
