using NUnit.Framework;
using Raft.Core.Groups;
using Raft.Core.Node;
using Raft.Core.Node.Identity;

namespace NexaLoak.Tests.Groups.Hosted;

/// <summary>Real nodes with groups, on gRPC and files, that were bootstrapped over lost data.</summary>
[Long]
internal sealed class GroupHaltTests
{
    [Test]
    public async Task The_groups_halt_with_their_catalog_and_stay_halted_after_a_restart()
    {
        await using var cluster = new GrpcGroupCluster();
        await cluster.StartAsync(1, 2, 3);
        await cluster.WhenReadyAsync(1, 2, 3);
        await cluster[3].CreateAsync("old");
        await cluster.WhenReadyAsync(1, 2, 3);
        await cluster.StopAsync(1, 2, 3);
        cluster.Wipe(1, 2);
        cluster.Settings.Add("Raft:WaitForAllFounders=false");
        await cluster.StartAsync(1, 2);
        RaftGroup group = await cluster[1].CreateAsync("new");
        await group.Raft.WhenReadyAsync().WaitAsync(Eventually.Limit);

        await cluster.StartAsync(3);
        await Eventually.Holds(() => RaftHealth.Evaluate(group.Raft.Status).Reason == LostDataRule.Explanation, "the group halts");
        await Assert.ThatAsync(() => group.Raft.ProposeAsync(default).AsTask(), Throws.TypeOf<NotLeaderException>());

        await cluster.StopAsync(1, 2, 3);
        await cluster.StartAsync(1, 2);
        await Eventually.Holds(() => RaftHealth.Evaluate(cluster.Catalog(1).Status).Reason == LostDataRule.Explanation, "it stays halted");
        await Assert.ThatAsync(
            () => cluster.Catalog(1).ReadBarrierAsync(ReadConsistency.Stale).AsTask(),
            Throws.TypeOf<NotLeaderException>().With.Message.EqualTo(LostDataRule.Explanation)
        );
    }
}
