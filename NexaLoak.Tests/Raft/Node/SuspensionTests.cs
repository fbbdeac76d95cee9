using System.Collections.Concurrent;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Groups;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Events;

namespace NexaLoak.Tests.Node;

/// <summary>Nodes whose machine was suspended while the others went on.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class SuspensionTests
{
    private static readonly TimeSpan Night = TimeSpan.FromHours(8);

    [Test]
    public async Task H6_a_leader_that_was_suspended_is_none_before_it_does_anything()
    {
        var clocks = new ConcurrentDictionary<NodeId, SleepyTime>();
        await using var cluster = new NodeCluster(3, time: id => clocks.GetOrAdd(id, _ => new SleepyTime()));
        RaftNode leader = await cluster.LeaderAsync();
        var events = new ConcurrentQueue<RaftEvent>();
        Task watch = WatchAsync(leader, events);
        ulong term = leader.Status.Term;
        CancellationToken token = leader.LeadershipToken;
        Assert.That(token.IsCancellationRequested, Is.False);

        // Nobody can confirm it anew.
        cluster.Network.Isolate(leader.Id, cluster.Ids);
        clocks[leader.Id].Suspend(Night);

        Assert.That(leader.LeadershipToken.IsCancellationRequested, "at the first look after the night");
        await Eventually.Holds(() => token.IsCancellationRequested, "whoever works for the leader is told");
        await Eventually.Holds(() => events.Contains(new SteppedDown(term, StepDownReason.QuorumLost)), "the fall is told");

        cluster.Network.Heal();
        await cluster.ProposeAsync("next day");
        await cluster.AllHaveApplied("next day");
        await cluster.StopAsync(leader.Id);
        await watch;
    }

    [Test]
    public async Task A_leader_that_needs_nobody_leads_on_after_a_suspension()
    {
        var time = new SleepyTime();
        await using var cluster = new NodeCluster(1, time: _ => time);
        RaftNode leader = await cluster.LeaderAsync();
        CancellationToken token = leader.LeadershipToken;
        ulong term = leader.Status.Term;
        for (int night = 0; night < 3; night++)
        {
            time.Suspend(Night);
            Assert.That(leader.LeadershipToken, Is.EqualTo(token));
            await leader.ProposeAsync(NodeCluster.Command("x"));
        }

        Assert.That((token.IsCancellationRequested, leader.Status.Term), Is.EqualTo((false, term)));
    }

    [Test]
    public void The_systems_time_is_replaced_by_one_that_counts_suspensions_and_no_other_is()
    {
        var own = new SleepyTime();
        Assert.That(BootTimeProvider.InPlaceOf(own), Is.SameAs(own));
        Assert.That(BootTimeProvider.InPlaceOf(TimeProvider.System), Is.SameAs(BootTimeProvider.Instance));
        Assert.That(BootTimeProvider.InPlaceOf(null), Is.SameAs(BootTimeProvider.Instance));
        Assert.That(BootTimeProvider.Instance, Is.InstanceOf<BootTimeProvider>().Or.SameAs(TimeProvider.System));
        Assert.That(BootTimeProvider.Instance is BootTimeProvider, Is.EqualTo(OperatingSystem.IsLinux()));
    }

    /// <summary>With leases a node that starts votes for nobody for an election timeout, by the length of its ticks.</summary>
    [Test]
    public async Task A_ticker_decides_how_long_an_election_timeout_is()
    {
        using var ticker = new SharedTicker(TimeSpan.FromMilliseconds(20));
        var raft = new RaftOptions { LeaseReads = true, TickMicroseconds = 1 };
        await using var cluster = new NodeCluster(1, configure: options => options with { Ticker = ticker, TickInterval = TimeSpan.FromMinutes(1), Raft = raft });
        await cluster.LeaderAsync();
    }

    private static async Task WatchAsync(RaftNode node, ConcurrentQueue<RaftEvent> events)
    {
        await foreach (RaftEvent what in node.WatchAsync())
        {
            events.Enqueue(what);
        }
    }
}
