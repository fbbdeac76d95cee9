using Microsoft.Extensions.DependencyInjection;
using NUnit.Framework;
using Raft.Core.Groups;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Transport.Grpc.Hosting;
using static NexaLoak.Tests.Groups.Hosted.GroupCluster;

namespace NexaLoak.Tests.Groups.Hosted;

[Parallelizable(ParallelScope.All)]
internal sealed class GroupReadinessTests
{
    [Test]
    public async Task Disks_that_are_replaced_as_the_probe_passes_cost_no_group_its_quorum()
    {
        await using var cluster = new GroupCluster();
        await cluster.StartAsync(1, 2, 3);
        await WriteAsync(await cluster[1].CreateAsync("orders"), "one");
        await cluster.WhenHealthyAsync(1);
        cluster.Configure = static options => options.Join = true;

        foreach (int node in new[] { 3, 2 })
        {
            await cluster.StopAsync(node);
            var open = new TaskCompletionSource();
            cluster.Disks[node] = new MemoryGroupStorage { Gate = open.Task };
            await cluster.StartAsync(node);
            await Eventually.ReadsAsync(
                () => ProbeAsync(cluster, node),
                static probe => probe == (false, "1 of 1 groups are not ready. orders: The replica is catching up."),
                "the probe names the group"
            );

            open.SetResult();
            await Eventually.ReadsAsync(() => ProbeAsync(cluster, node), static probe => probe.Passes, "the node is ready");
            Assert.That(cluster[node].Find("orders")!.Raft.Status.IsRejoining, Is.False);
            Assert.That(cluster[node].Find("orders")!.GetStateMachine<WordSet>().Words, Is.EqualTo(new[] { "one" }));
        }

        await WriteAsync(cluster[1].Find("orders")!, "two");
    }

    [Test]
    public async Task A_failed_or_new_group_does_not_take_a_ready_node_out_of_service([Values] bool wasProbed)
    {
        await using var cluster = new GroupCluster();
        await cluster.StartAsync(1, 2, 3);
        await cluster[3].CreateAsync("orders");
        await cluster.StopAsync(3);
        await cluster.StartAsync(3);
        RaftGroup failing = (await cluster[3].GetAsync("orders"))!;
        await cluster.WhenHealthyAsync(1);
        if (wasProbed)
        {
            await Eventually.Holds(() => cluster[3].GetReadiness().State == RaftHealthState.Healthy, "the groups are ready");
        }
        failing.GetStateMachine<WordSet>().IsPoisoned = true;
        cluster.Disks[3].Gate = new TaskCompletionSource().Task;

        await WriteAsync((await cluster[1].GetAsync("orders"))!, "one");
        await cluster[1].CreateAsync("stock");
        await cluster.Services(3).GetRequiredService<IRaft>().WhenReadyAsync();
        await Eventually.Holds(() => failing.Raft.Status.IsStopped, "the replica fails");

        Assert.That(cluster[3].GetReadiness().State, Is.EqualTo(RaftHealthState.Healthy));
    }

    private static Task<(bool Passes, string Reason)> ProbeAsync(GroupCluster cluster, int node) =>
        new RaftProbes(new Dictionary<NodeId, Uri>(), static _ => throw new NotSupportedException(), cluster[node]).ReadinessAsync(
            cluster.Services(node).GetRequiredService<IRaft>().Status,
            default
        );
}
