using NexaLoak.Tests.Core;
using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Tests.Node;

/// <summary>A witness has no state to read.</summary>
internal sealed class WitnessReadTests
{
    [Test]
    public void A_witness_sends_readers_to_the_leader_and_still_becomes_ready([Values] ReadConsistency consistency)
    {
        using DurableCluster cluster = new DurableCluster(3, lastIsWitness: true).Start();
        RaftNode witness = cluster.Hosts[2].Node;
        Task ready = witness.WhenReadyAsync();
        cluster.Propose(3);
        cluster.Await(ready);

        NotLeaderException refusal = Assert.Throws<NotLeaderException>(() =>
            cluster.Await(witness.ReadBarrierAsync(consistency).AsTask())
        )!;

        Assert.That(refusal.Message, Does.Contain("is a witness"));
        Assert.That((refusal.Leader, witness.Status.IsReady), Is.EqualTo((cluster.Leader.Id, true)));
    }

    [Test]
    public void A_read_that_began_before_the_node_knew_that_it_is_a_witness_is_refused([Range(1, 4)] int seed)
    {
        using DurableCluster cluster = new DurableCluster(3, snapshotEntries: 1000, seed: (ulong)seed).Start();
        cluster.Propose(3);
        DurableHost witness = cluster.Add(ClusterConfiguration.Empty);
        witness.Start();
        Task change = cluster.Leader.Node.ChangeMembershipAsync(MembershipText.Change("w4")).AsTask();
        cluster.Until(() => !witness.Node.Status.Leader.IsNone, "the leader calls");

        Assert.Throws<NotLeaderException>(() => cluster.Await(witness.Node.ReadBarrierAsync(ReadConsistency.Linearizable).AsTask()));
        cluster.Await(change);
    }
}
