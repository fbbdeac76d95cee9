using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using NUnit.Framework;
using Raft.Core.Groups;
using Raft.Core.Node;
using Raft.Core.StateMachine;
using Raft.Core.Storage;
using Raft.Core.Transport;
using Raft.Transport.Grpc.Hosting;
using static NexaLoak.Tests.Groups.Hosted.GroupCluster;

namespace NexaLoak.Tests.Groups.Hosted;

[Parallelizable(ParallelScope.All)]
internal sealed class StateMachineDisposalTests
{
    private const string Apply = nameof(Ballast.Apply);
    private const string WriteTo = nameof(IStateMachineSnapshot.WriteTo);
    private const string Restore = nameof(Ballast.Restore);

    [TestCase(Apply, false)]
    [TestCase(WriteTo, false)]
    [TestCase(WriteTo, true)]
    [TestCase(Restore, false)]
    public async Task A_removed_group_is_disposed_and_deleted_after_its_call(string call, bool isGivenUp)
    {
        var slow = new SlowCall(call);
        await using GroupCluster cluster = CreateCluster(slow);
        cluster.Configure = options => options.MaxApplyStallTicks = isGivenUp ? 2 : options.MaxApplyStallTicks;
        using SlowCall returns = slow;
        RaftGroup group = await EnterCallAsync(cluster, slow);
        await Eventually.Holds(() => !isGivenUp || group.Raft.Status.SnapshotFailures > 0, "the node gives the snapshot up");

        await cluster[1].RemoveAsync(group.Name);
        await group.Raft.Completion.WaitAsync(Eventually.Limit);
        await cluster[3].CreateAsync("other");

        Assert.That(group.GetStateMachine<Ballast>().IsDisposed, Is.False);
        Assert.That(cluster.Disks[3].Groups.Keys, Does.Contain(group.Id));
        slow.Dispose();
        await Eventually.Holds(() => !cluster.Disks[3].Groups.ContainsKey(group.Id), "the replica is deleted");
        Assert.That(group.GetStateMachine<Ballast>().IsDisposed, Is.True);
    }

    [Test]
    public async Task Groups_stop_during_a_call_and_dispose_after_it()
    {
        var slow = new SlowCall(Apply);
        await using GroupCluster cluster = CreateCluster(slow);
        using SlowCall returns = slow;
        RaftGroup group = await EnterCallAsync(cluster, slow);

        await cluster[3].DisposeAsync().AsTask().WaitAsync(Eventually.Limit);

        Assert.That(group.GetStateMachine<Ballast>().IsDisposed, Is.False);
        Assert.That(cluster[3].StateMachinesReleased.IsCompleted, Is.False);
        slow.Dispose();
        await cluster[3].StateMachinesReleased.WaitAsync(Eventually.Limit);
        Assert.That(group.GetStateMachine<Ballast>().IsDisposed, Is.True);
    }

    [Test]
    public async Task A_host_without_groups_stops_after_the_call()
    {
        using var slow = new SlowCall(Apply);
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddRaft(static options =>
        {
            (options.ClusterId, options.NodeId, options.Peers["1"]) = ("alone", 1, "http://127.0.0.1:1");
            options.Transport.AllowPlaintextOnLoopback = true;
        });
        builder.Services.Configure<HostOptions>(static options => options.ShutdownTimeout = Eventually.Limit);
        builder.Services.AddSingleton<IRaftStorage>(new MemoryStorage()).AddSingleton(new InMemoryNetwork().CreateTransport(NodeOf(1)));
        builder.Services.AddSingleton<IStateMachine>(_ => new Ballast { OnCall = slow.OnCall });
        IHost host = builder.Build();
        await using var services = (IAsyncDisposable)host;
        await host.StartAsync();
        IRaft raft = host.Services.GetRequiredService<IRaft>();
        await raft.WhenReadyAsync();
        Assert.That(raft.TryForward(new byte[1]), Is.True);
        await slow.Entered.WaitAsync(Eventually.Limit);

        Task stopping = host.StopAsync();
        await raft.Completion.WaitAsync(Eventually.Limit);

        // Only a wait can show that something does not happen.
        await Assert.ThatAsync(() => stopping.WaitAsync(5 * RealTime.Tick), Throws.TypeOf<TimeoutException>());
        slow.Dispose();
        await stopping;
    }

    private static GroupCluster CreateCluster(SlowCall slow) =>
        new()
        {
            UseGroups = raft =>
                raft.UseGroups(
                    (services, group) =>
                        services.GetRequiredService<IRaft>().Id == NodeOf(3) && group.Name == "slow"
                            ? new Ballast { OnCall = slow.OnCall }
                            : new Ballast()
                ),
        };

    /// <summary>Returns node 3's replica once it is in the call.</summary>
    private static async Task<RaftGroup> EnterCallAsync(GroupCluster cluster, SlowCall slow)
    {
        await cluster.StartAsync(1, 2, 3);
        RaftGroup group = await cluster[3].CreateAsync("slow");
        await Eventually.RepeatAsync(
            () =>
                Task.FromResult(
                    group.Raft.TryForward(new byte[1]) && (slow.Entered.IsCompleted || group.GetStateMachine<Ballast>().Bytes > 0)
                ),
            "the replica gets a command"
        );
        if (slow.Name == WriteTo)
        {
            _ = group.Raft.TakeSnapshotAsync();
        }
        else if (slow.Name == Restore)
        {
            await group.Raft.TakeSnapshotAsync();
            await cluster.StopAsync(3);
            await cluster.StartAsync(3);
        }

        await slow.Entered.WaitAsync(Eventually.Limit);
        await Eventually.Holds(() => cluster[3].Find("slow") is not null, "the node lists the group");
        return cluster[3].Find("slow")!;
    }

    /// <summary>Holds up the calls of one name until it is disposed.</summary>
    private sealed class SlowCall(string name) : IDisposable
    {
        private readonly TaskCompletionSource _entered = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource _returns = new();

        public string Name => name;

        public Task Entered => _entered.Task;

        public void OnCall(string call)
        {
            if (call == name)
            {
                _entered.TrySetResult();
                _returns.Task.Wait();
            }
        }

        public void Dispose() => _returns.TrySetResult();
    }
}
