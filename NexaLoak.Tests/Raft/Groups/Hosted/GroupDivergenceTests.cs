using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Groups;
using Raft.Core.Log;
using Raft.Core.Node;
using Raft.Core.StateMachine;
using Raft.Transport.Grpc.Hosting;

namespace NexaLoak.Tests.Groups.Hosted;

internal sealed class GroupDivergenceTests
{
    [Test]
    public async Task A_diverged_replica_refuses_reads_and_backups_until_it_alone_is_rebuilt()
    {
        await using var cluster = new GroupCluster
        {
            UseGroups = static raft => raft.UseGroups<Counter>(sessions: true),
            Configure = static options => options.ChecksumInterval = RealTime.Tick,
        };
        await cluster.StartAsync(1, 2, 3);
        RaftGroup orders = await cluster[3].CreateAsync("orders");
        await cluster[3].CreateAsync("stock");
        await orders.Client.ProposeAsync("one"u8.ToArray());
        await orders.Raft.WhenReadyAsync();
        await Eventually.Holds(() => cluster[3].GetReadiness().State == RaftHealthState.Healthy, "the groups are ready");

        orders.GetStateMachine<Counter>().Count = 7;
        await Eventually.Holds(() => orders.Raft.Status is { IsStateDiverged: true, Role: Role.Follower }, "the replica notices");

        Assert.That(cluster[3].GetHealth().Reason, Does.Contain("orders: This replica's state differs").And.Contain($"group {orders.Id}"));
        Assert.That(cluster[3].GetReadiness().Reason, Does.Contain("not ready. orders: This replica's state differs"));
        foreach (Func<Task> call in new Func<Task>[] { () => cluster[3].BackupAsync(Stream.Null), () => cluster[3].GetAsync("orders") })
        {
            await Assert.ThatAsync(() => call(), Throws.TypeOf<NotLeaderException>().With.Message.Contains("Group orders has diverged"));
        }

        Assert.That(await cluster[3].GetAsync("stock"), Is.Not.Null);
        await cluster[1].BackupAsync(Stream.Null);

        await cluster.StopAsync(3);
        await cluster.Disks[3].DeleteAsync(orders.Id, default);
        await cluster.StartAsync(3);
        await cluster.WhenHealthyAsync(2);
        Assert.That((await cluster[3].GetAsync("orders"))!.GetStateMachine<Counter>().Count, Is.EqualTo(1));
    }

    internal sealed class Counter : ISnapshotStateMachine, IStateChecksum
    {
        public ulong Count { get; set; }

        public ReadOnlyMemory<byte> Apply(in Entry entry) => BitConverter.GetBytes(++Count);

        public IStateMachineSnapshot Capture()
        {
            ulong count = Count;
            return StateMachineSnapshot.WrittenBy(content => content.Write(BitConverter.GetBytes(count)));
        }

        public void Restore(Stream content)
        {
            using var reader = new BinaryReader(content);
            Count = reader.ReadUInt64();
        }

        public ValueTask<ulong> ComputeChecksumAsync(CancellationToken cancellationToken) => new(Count);
    }
}
