using System.Runtime.CompilerServices;
using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.StateMachine;

namespace NexaLoak.Tests.Node.Checksums;

/// <summary>How often an idle cluster hashes a typed state, in virtual time.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class ChecksumPauseTests
{
    [TestCase(0, false, 10)]
    [TestCase(2, false, 10)]
    [TestCase(8, false, 32)]
    [TestCase(4, true, 10)]
    public void The_pause_follows_the_size_unless_it_is_set(int mebibytes, bool isSet, int seconds)
    {
        using var cluster = new DurableCluster(3);
        Dictionary<DurableHost, Counter> machines = [];
        string padding = new('x', mebibytes << 20);
        cluster.Hosts.ForEach(host => host.Substitute = _ => machines[host] = new Counter(padding));
        cluster.Hosts.ForEach(host =>
            host.Configure(options => isSet ? options with { ChecksumInterval = TimeSpan.FromSeconds(10) } : options)
        );
        cluster.Start().Pass(seconds: 8);
        (DurableHost faulty, Counter counted) = (cluster.Follower, machines[cluster.Leader]);
        Tally.Reads.Remove(counted.State);

        cluster.Pass(seconds: 2 * seconds);
        Assert.That(Tally.Reads.GetOrCreateValue(counted.State).Value, Is.InRange(1, 2));

        machines[faulty].Step = 2;
        cluster.Await(cluster.Leader.Node.ProposeAsync("1"u8.ToArray()).AsTask());
        cluster.Pass(seconds + 1);
        Assert.That(faulty.Node.Status.IsStateDiverged);
    }

    private sealed record Tally(int Total, string Padding)
    {
        /// <summary>How often each state was serialized.</summary>
        public static ConditionalWeakTable<Tally, StrongBox<int>> Reads { get; } = [];

        public bool IsRead => ++Reads.GetOrCreateValue(this).Value > 0;
    }

    private sealed class Counter(string padding) : JsonStateMachine<Tally, int, int>(new(0, padding))
    {
        public int Step { get; set; } = 1;

        protected override (Tally, int) Apply(Tally state, int command) => (state with { Total = state.Total + Step }, 0);
    }
}
