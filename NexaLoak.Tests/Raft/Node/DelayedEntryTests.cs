using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.Node;
using Raft.Jepsen.Simulation.Nodes;

namespace NexaLoak.Tests.Node;

/// <summary>Entries that wait while every node responds, on real nodes in virtual time.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class DelayedEntryTests
{
    [Test]
    public void A_leader_that_commits_nothing_is_degraded_until_it_does()
    {
        using DurableCluster cluster = Running();
        DurableHost leader = cluster.Leader;
        cluster.Hosts.ForEach(host => cluster.Network.DropLargeMessages(host.Id, 8 * NodeWorld.Second));

        leader.Node.TryForward(cluster.NextCommand());
        cluster.Pass(seconds: 7);

        Assert.That(RaftHealth.Evaluate(leader.Node.Status).Reason, Does.Contain("Entries are not being committed"));
        cluster.Until(() => RaftHealth.Evaluate(leader.Node.Status).State == RaftHealthState.Healthy, "the links work again");
    }

    [Test]
    public void A_follower_is_degraded_by_a_slow_step_before_it_counts_as_stalled()
    {
        using DurableCluster cluster = Running();
        DurableHost slow = Hang(cluster);

        cluster.Pass(seconds: 7);

        Assert.That(RaftHealth.Evaluate(slow.Node.Status).Reason, Does.Contain("The state machine is slow"));
    }

    [Test]
    public void A_read_ends_when_the_state_machine_stalls_even_if_the_disk_stalled_first()
    {
        using DurableCluster cluster = Running();
        DurableHost slow = Hang(cluster);
        Task read = slow.Node.ReadBarrierAsync(ReadConsistency.Linearizable).AsTask();
        cluster.Pass(seconds: 1);
        slow.Disk.HungUntil = cluster.World.Now + (100 * NodeWorld.Second);
        cluster.Propose(1);

        cluster.Pass(seconds: 11);

        Assert.That(read.Exception?.InnerException, Is.TypeOf<NotLeaderException>());
    }

    private static DurableHost Hang(DurableCluster cluster)
    {
        DurableHost follower = cluster.Follower;
        follower.OnStep = static (_, _) => new TaskCompletionSource().Task;
        cluster.Propose(1);
        return follower;
    }

    private static DurableCluster Running()
    {
        DurableCluster cluster = new DurableCluster(3).Start();
        cluster.Propose(1);
        cluster.Pass(seconds: 2);
        return cluster;
    }
}
