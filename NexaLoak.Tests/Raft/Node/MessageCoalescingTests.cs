using System.Collections.Concurrent;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Scheduling;

namespace NexaLoak.Tests.Node;

/// <summary>Counts a busy leader's messages. Time stands still, so no heartbeat or timer delivers what the leader defers.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Parallelizable(ParallelScope.All)]
public sealed class MessageCoalescingTests
{
    private const int Calls = 200;

    private readonly ManualTimeProvider _ticks = new();
    private readonly ManualTimeProvider _intervals = new();
    private readonly ConcurrentQueue<Message> _sent = new();
    private NodeCluster _cluster = null!;

    private RaftNode Leader => _cluster[new NodeId(3)];

    private RaftNode Follower => _cluster[new NodeId(1)];

    [SetUp]
    public async Task ElectAsync()
    {
        _cluster = CreateCluster();
        await _ticks.AdvanceUntilAsync(
            () => Leader.Status.Role == Role.Leader && _cluster.Nodes.All(static n => n.Status.IsReady),
            "node 3 leads"
        );
        _cluster.Tamper = message =>
        {
            _sent.Enqueue(message);
            return message;
        };

        NodeCluster CreateCluster() => new(3, configure: OnlyNode3Campaigns, time: _ => _ticks, scheduler: new Scheduler(_intervals));

        static RaftNodeOptions OnlyNode3Campaigns(RaftNodeOptions options) =>
            options with
            {
                Raft = new RaftOptions { ElectionTicks = 100_000, Priority = options.Id.Value == 3 ? 100 : 0 },
            };
    }

    [TearDown]
    public async Task StopAsync()
    {
        // The leader's attempt to hand over ends by a timeout.
        Task stopping = _cluster.DisposeAsync().AsTask();
        await _ticks.AdvanceUntilAsync(() => stopping.IsCompleted, "the nodes stop");
        await stopping;
    }

    [Test]
    public async Task The_commit_index_travels_with_the_next_entries_and_the_last_one_follows_after_the_interval()
    {
        await WriteAsync();
        Assert.That(_sent.Count(static message => message.IsNotice), Is.LessThanOrEqualTo(2));
        Assert.That(Follower.Status.CommitIndex, Is.LessThan(Leader.Status.CommitIndex));

        _intervals.Advance(MessageCoalescer.Interval);
        await _cluster.AllHaveApplied($"{Calls}");
    }

    [Test]
    public async Task A_write_after_an_idle_interval_is_announced_at_once()
    {
        await WriteAsync();
        _intervals.Advance(MessageCoalescer.Interval);
        await _cluster.AllHaveApplied($"{Calls}");

        await Leader.ProposeAsync(NodeCluster.Command("alone")).AsTask().WaitAsync(Eventually.Limit);
        await _cluster.AllHaveApplied("alone");
    }

    [Test]
    public async Task A_read_on_a_follower_does_not_wait_for_the_interval()
    {
        await WriteAsync();
        await ReadAsync(Follower);
        Assert.That(_cluster.Machines[Follower.Id].Commands, Does.Contain($"{Calls}"));
    }

    [Test]
    public async Task A_forwarded_command_does_not_wait_for_the_interval()
    {
        await WriteAsync();
        await Follower.ForwardAsync(NodeCluster.Command("forwarded")).AsTask().WaitAsync(Eventually.Limit);
        await _cluster.AllHaveApplied("forwarded");
    }

    [Test]
    public async Task Read_rounds_ask_only_a_quorum_and_the_others_when_it_does_not_answer()
    {
        for (int i = 0; i < Calls; i++)
        {
            await ReadAsync(Leader);
        }

        Message[] heartbeats = [.. _sent.Where(static message => message.Type == MessageType.HeartbeatRequest)];
        Assert.That(heartbeats, Has.Length.InRange(Calls, Calls + 10));

        NodeId silent = heartbeats[^1].To;
        var lost = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _cluster.Tamper = message => message.To == silent && lost.TrySetResult() ? null : message;
        Task read = ReadAsync(Leader);
        await lost.Task.WaitAsync(Eventually.Limit);
        Assert.That(read.IsCompleted, Is.False);
        _intervals.Advance(MessageCoalescer.Interval);
        await read;
    }

    private static Task ReadAsync(RaftNode node) =>
        node.ReadBarrierAsync(ReadConsistency.Linearizable).AsTask().WaitAsync(Eventually.Limit);

    private async Task WriteAsync()
    {
        for (int i = 1; i <= Calls; i++)
        {
            await Leader.ProposeAsync(NodeCluster.Command($"{i}")).AsTask().WaitAsync(Eventually.Limit);
        }
    }

    private sealed class Scheduler(TimeProvider time) : NodeScheduler
    {
        public override TimeProvider AwakeTime => time;
    }
}
