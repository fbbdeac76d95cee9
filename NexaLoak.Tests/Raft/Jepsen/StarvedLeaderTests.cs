using NUnit.Framework;
using Raft.Jepsen.Running;
using Raft.Jepsen.Running.Clients;
using Raft.Jepsen.Running.Network;
using Raft.Jepsen.Serving;
using Raft.Jepsen.Simulation;
using Raft.Jepsen.Workloads;

namespace NexaLoak.Tests.Jepsen;

/// <summary>Three processes over gRPC, because a thread pool belongs to a whole process.</summary>
[Long]
internal sealed class StarvedLeaderTests
{
    [Test]
    public async Task A_leader_whose_application_blocks_the_thread_pool_stays_in_office()
    {
        using var folder = new TempDirectory();
        var options = new RunOptions { Folder = folder.Path, Tick = TimeSpan.FromMilliseconds(400) };
        await using INodeNetwork network = NetworkChoice.Make(NetworkKind.Loopback, new RandomStreams(1)).Network;
        await using var cluster = new Cluster(options, new RunFolder(folder.Path), network);
        await cluster.StartAllAsync();
        NodeReport before = await AgreedLeaderAsync(cluster);

        Answer answer = await cluster.PostAsync(before.Node, StoreEndpoints.Starve, [], Eventually.Limit);

        NodeReport after = await AgreedLeaderAsync(cluster);
        Assert.That((after.Node, after.Term), Is.EqualTo((before.Node, before.Term)));
        Assert.That(answer.Error, Is.Null);
    }

    private static async Task<NodeReport> AgreedLeaderAsync(Cluster cluster)
    {
        NodeReport? leader = null;
        await Eventually.HoldsAsync(
            async () =>
            {
                IReadOnlyList<NodeReport> reports = await cluster.ReportsAsync();
                leader = reports.FirstOrDefault(report => report.IsLeader);
                return reports.Count(report => report.Leader == leader?.Node) == cluster.Nodes.Count;
            },
            "all nodes follow one leader"
        );
        return leader!;
    }
}
