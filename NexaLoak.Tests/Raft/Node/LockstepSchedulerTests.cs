using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Node;

namespace NexaLoak.Tests.Node;

internal sealed class LockstepSchedulerTests
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);

    [Test]
    public async Task A_leader_whose_thread_stalls_for_many_election_timeouts_stays_in_office()
    {
        await using var cluster = new NodeCluster(3, configure: options => options with { TickInterval = Tick });
        RaftNode leader = await cluster.SettledLeaderAsync();
        ulong term = leader.Status.Term;
        int stalls = 0;
        cluster.Tamper = message =>
        {
            if (message.Type == MessageType.AppendRequest && Interlocked.Increment(ref stalls) == 1)
            {
                Thread.Sleep(50 * Tick);
            }

            return message;
        };

        await leader.ProposeAsync(NodeCluster.Command("x")).AsTask().WaitAsync(Eventually.Limit);

        Assert.That(cluster.Nodes.Select(node => node.Status.Term), Is.All.EqualTo(term));
    }
}
