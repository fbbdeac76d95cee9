using System.Collections.Concurrent;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Tests.Node;

/// <summary>Reads that a leader answers by its lease, on the thread of whoever asks.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class LeaseReadTests
{
    [Test]
    public async Task A_read_within_the_lease_waits_for_nothing([Values(ReadConsistency.Linearizable, ReadConsistency.Leader)] ReadConsistency consistency)
    {
        await using NodeCluster cluster = Create(static _ => BootTimeProvider.Instance);
        RaftNode leader = await cluster.LeaderAsync();
        await Eventually.Holds(() => IsServedAtOnce(leader, consistency), "the lease holds");
        RaftNode follower = cluster.Nodes.First(node => node.Status.Role == Role.Follower);

        // Otherwise the leader could answer while this thread is descheduled.
        cluster.Network.Isolate(follower.Id, cluster.Ids);
        Assert.That(IsServedAtOnce(follower), Is.False);
    }

    [Test]
    public async Task A_read_within_the_lease_allocates_nothing()
    {
        await using NodeCluster cluster = Create(static _ => BootTimeProvider.Instance);
        RaftNode leader = await cluster.LeaderAsync();

        // Another one than that on which the node works may come between, and the lease may end for a moment on a busy machine: one clean run shows it.
        await Eventually.Holds(() => AllocatedBy(leader, reads: 100) == 0, "the reads allocate nothing");
    }

    /// <summary>Others may have read it already.</summary>
    [Test]
    public async Task It_misses_nothing_that_is_committed_and_not_applied()
    {
        using var clock = new PausableClock();
        using var gate = new ManualResetEventSlim();
        await using NodeCluster cluster = Create(_ => clock.Time);
        try
        {
            // While the clock is paused the lease holds, so only the unapplied command can delay the read.
            await Eventually.Holds(() => clock.PauseIf(() => cluster.Nodes.Any(HoldsLease)), "the lease holds");
            RaftNode leader = cluster.Nodes.Single(HoldsLease);
            var applying = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            cluster.Machines[leader.Id].BeforeApply = _ =>
            {
                applying.SetResult();
                gate.Wait();
            };
            Task write = leader.ProposeAsync(NodeCluster.Command("slow")).AsTask();
            await applying.Task.WaitAsync(Eventually.Limit);

            Task read = leader.ReadBarrierAsync(ReadConsistency.Linearizable).AsTask();
            Assert.That(read.IsCompleted, Is.False);
            gate.Set();
            await read.WaitAsync(Eventually.Limit);
            Assert.That(cluster.Machines[leader.Id].Commands, Is.EqualTo(new[] { "slow" }));
            await write.WaitAsync(Eventually.Limit);
        }
        finally
        {
            gate.Set();
            clock.Resume();
        }
    }

    /// <summary>Whatever else the node has not noticed yet.</summary>
    [Test]
    public async Task The_clock_ends_the_lease()
    {
        var clocks = new ConcurrentDictionary<NodeId, SleepyTime>();
        await using NodeCluster cluster = Create(id => clocks.GetOrAdd(id, _ => new SleepyTime()));
        RaftNode leader = await cluster.LeaderAsync();
        await Eventually.Holds(() => IsServedAtOnce(leader), "the lease holds");
        cluster.Network.Isolate(leader.Id, cluster.Ids);
        clocks[leader.Id].Suspend(TimeSpan.FromHours(1));
        Assert.That(IsServedAtOnce(leader), Is.False);
    }

    private static long AllocatedBy(RaftNode leader, int reads)
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int i = 0; i < reads; i++)
        {
            if (!IsServedAtOnce(leader))
            {
                return -1;
            }
        }

        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private static bool HoldsLease(RaftNode node) => node.Status.Role == Role.Leader && IsServedAtOnce(node);

    private static bool IsServedAtOnce(RaftNode node, ReadConsistency consistency = ReadConsistency.Linearizable)
        => node.ReadBarrierAsync(consistency).AsTask().IsCompletedSuccessfully;

    private static NodeCluster Create(Func<NodeId, TimeProvider> time)
        => new(3, configure: static options => options with { Raft = options.Raft with { LeaseReads = true, TickMicroseconds = 1 } }, time: time);
}
