using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Jepsen.Simulation.Nodes;

namespace NexaLoak.Tests.Node;

[Parallelizable(ParallelScope.All)]
internal sealed class ReadsDuringTransferTests
{
    [Test]
    public void No_read_fails_on_any_member([Values] bool removesLeader, [Range(1, 3)] int seed)
    {
        using DurableCluster cluster = Running(seed);
        DurableHost leader = cluster.Leader;
        DurableHost[] readers = [.. cluster.Hosts.Where(host => !removesLeader || host != leader)];
        Task change = removesLeader
            ? leader.Node.ChangeMembershipAsync(ConfigurationChange.Empty.Remove(leader.Id)).AsTask()
            : leader.Node.TransferLeadershipAsync().AsTask();
        List<Task> reads = [];
        for (int step = 0; step < 2_000 && !readers.All(HasNewLeader); step++)
        {
            reads.AddRange(readers.Select(static host => Read(host, ReadConsistency.Linearizable)));
            cluster.World.Run(NodeWorld.Millisecond / 2);
        }

        cluster.Await(change);
        Assert.That(readers.All(HasNewLeader));
        Assert.DoesNotThrow(() => cluster.Await(Task.WhenAll(reads)));

        bool HasNewLeader(DurableHost host) => host.Node.Status is { IsReady: true } status && status.Leader != leader.Id;
    }

    [Test]
    public void Without_a_successor_the_wait_ends_and_leader_reads_never_wait()
    {
        using DurableCluster cluster = Running(seed: 1);
        DurableHost leader = cluster.Leader;
        cluster.Await(leader.Node.TransferLeadershipAsync().AsTask());
        cluster.Hosts.FindAll(host => host != leader).ForEach(static host => host.Crash());

        (Task read, Task leaderRead) = (Read(leader, ReadConsistency.Linearizable), Read(leader, ReadConsistency.Leader));
        cluster.Pass(seconds: 1);
        Assert.That((read.IsCompleted, leaderRead.IsFaulted), Is.EqualTo((false, true)));
        cluster.Pass(seconds: 5);
        Assert.That(read.Exception?.InnerException, Is.TypeOf<NotLeaderException>());
    }

    private static Task Read(DurableHost host, ReadConsistency consistency) => host.Node.ReadBarrierAsync(consistency).AsTask();

    private static DurableCluster Running(int seed)
    {
        DurableCluster cluster = new DurableCluster(3, seed: (ulong)seed).Start();
        cluster.Propose(1);
        cluster.Pass(seconds: 1);
        return cluster;
    }
}
