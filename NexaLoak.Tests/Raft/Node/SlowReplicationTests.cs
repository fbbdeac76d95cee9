using NexaLoak.Tests.Node.Durable;
using NUnit.Framework;
using Raft.Core.Node;
using Raft.Jepsen.Simulation.Nodes;

namespace NexaLoak.Tests.Node;

internal sealed class SlowReplicationTests
{
    [Test]
    public void A_follower_that_receives_entries_slowly_is_degraded_until_it_has_caught_up()
    {
        using var cluster = new DurableCluster(3, snapshotEntries: 10_000);
        cluster.Hosts.ForEach(static host =>
            host.Configure(static options => options with { Raft = options.Raft with { MaxInflightMessages = 1, MaxAppendBytes = 1 } })
        );
        DurableHost slow = cluster.Start().Follower;
        slow.Disk.ExtraLatency = 300 * NodeWorld.Millisecond;

        cluster.Propose(200);
        cluster.Pass(seconds: 11);
        Assert.That(RaftHealth.Evaluate(slow.Node.Status).Reason, Does.StartWith("Replication is slow"));

        slow.Disk.ExtraLatency = 0;
        cluster.Until(() => RaftHealth.Evaluate(slow.Node.Status).State == RaftHealthState.Healthy, "the follower is healthy");
    }
}
