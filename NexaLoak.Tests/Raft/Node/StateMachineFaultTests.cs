using System.Text;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Snapshots;
using Raft.Core.Sessions;
using Raft.Core.StateMachine;
using Raft.Core.Storage;
using Raft.Core.Transport;

namespace NexaLoak.Tests.Node;

/// <summary>State machines that break a rule cost as little as they can.</summary>
[TestFixture(false)]
[TestFixture(true)]
[Slow]
internal sealed class StateMachineFaultTests(bool inSessions)
{
    [Test]
    public async Task A_restore_may_close_its_stream_or_leave_some_of_it_unread()
    {
        await using NodeCluster cluster = Start(journal => new UnrulyMachine(journal)
        {
            Restores = static (journal, content) =>
            {
                using var reader = new StreamReader(content, bufferSize: 16);
                journal.Restore(new MemoryStream(Encoding.UTF8.GetBytes(reader.ReadLine() ?? "")));
            },
        });
        NodeId id = cluster.Ids[0];
        await ProposeUntil(cluster, status => status.SnapshotIndex > 0);

        await cluster.StopAsync(id);
        cluster.Start(id);

        await ProposeAsync(cluster, "after");
        Assert.That(cluster.Machines[id].Commands, Does.Contain("after"));
        Assert.That((cluster.Machines[id].Restores, cluster[id].Status.Failure), Is.EqualTo((1, (Exception?)null)));
    }

    [Test]
    public async Task A_capture_that_fails_costs_that_snapshot_and_the_health_says_so([Values("throws", "cancels", "nothing")] string how)
    {
        bool fails = true;
        await using NodeCluster cluster = Start(journal => new UnrulyMachine(journal)
        {
            Captures = captured => !Volatile.Read(ref fails) ? captured : how switch
            {
                "throws" => throw new InvalidOperationException("no memory for it"),
                "cancels" => throw new OperationCanceledException("no memory for it"),
                _ => null!,
            },
        });
        RaftNode node = cluster[cluster.Ids[0]];
        await ProposeUntil(cluster, static status => status.SnapshotFailures >= 2);
        RaftHealth health = RaftHealth.Evaluate(node.Status);
        Assert.That((node.Status.BaseIndex, node.Status.Failure, health.State), Is.EqualTo((0UL, (Exception?)null, RaftHealthState.Degraded)));
        Assert.That(health.Reason, Does.Contain(node.Status.SnapshotFailure!.Message).And.Contain("in a row").And.Contain("log grows"));

        Volatile.Write(ref fails, false);
        await ProposeUntil(cluster, static status => status.SnapshotIndex > 0);
        Assert.That((node.Status.SnapshotFailures, node.Status.SnapshotFailure), Is.EqualTo((0, (Exception?)null)));
        Assert.That(RaftHealth.Evaluate(node.Status).State, Is.EqualTo(RaftHealthState.Healthy));
    }

    [Test]
    public async Task A_captured_state_may_close_its_stream_and_fail_when_it_is_released()
    {
        await using NodeCluster cluster = Start(static journal => new UnrulyMachine(journal)
        {
            Writes = static (captured, content, cancellationToken) =>
            {
                using (content)
                {
                    captured.WriteTo(content, cancellationToken);
                }
            },
            Releases = static () => throw new InvalidOperationException("already released"),
        });
        NodeId id = cluster.Ids[0];
        await ProposeUntil(cluster, static status => status.SnapshotIndex > 0);
        Assert.That(cluster[id].Status.SnapshotFailures, Is.Zero);
        string[] before = cluster.Machines[id].Commands;

        await cluster.StopAsync(id);
        cluster.Start(id);

        await ProposeAsync(cluster, "after");
        Assert.That(cluster.Machines[id].Commands, Is.EqualTo([.. before, "after"]));
    }

    [Test]
    public async Task A_captured_state_that_hangs_is_given_up_and_the_next_one_is_saved()
    {
        using var gate = new ManualResetEventSlim();
        using var seen = new ManualResetEventSlim();
        int written = 0;
        await using NodeCluster cluster = Start(
            journal => new UnrulyMachine(journal)
            {
                Writes = (captured, content, cancellationToken) =>
                {
                    (Interlocked.Increment(ref written) == 1 ? gate : seen).Wait(Eventually.Limit, CancellationToken.None);
                    captured.WriteTo(content, cancellationToken);
                },
            },
            options => options with { MaxApplyStallTicks = 5 });
        await ProposeUntil(cluster, static status => status.SnapshotFailures > 0);
        Assert.That(cluster[cluster.Ids[0]].Status.SnapshotFailure, Is.TypeOf<TimeoutException>());
        seen.Set();
        await ProposeUntil(cluster, static status => status.SnapshotIndex > 0);

        ulong saved = cluster[cluster.Ids[0]].Status.SnapshotIndex;
        gate.Set();
        await ProposeUntil(cluster, status => status.SnapshotIndex > saved);
        Assert.That(cluster[cluster.Ids[0]].Status.SnapshotFailures, Is.Zero, "what comes late is neither saved nor a failure");
    }

    [Test]
    public async Task While_two_captured_states_hang_no_third_is_begun()
    {
        using var gate = new ManualResetEventSlim();
        int begun = 0;
        await using NodeCluster cluster = Start(
            journal => new UnrulyMachine(journal)
            {
                Writes = (captured, content, cancellationToken) =>
                {
                    Interlocked.Increment(ref begun);
                    gate.Wait(Eventually.Limit, CancellationToken.None);
                    captured.WriteTo(content, cancellationToken);
                },
            },
            options => options with { MaxApplyStallTicks = 1 });
        await ProposeUntil(cluster, static status => status.SnapshotFailures == 2);
        ulong last = cluster[cluster.Ids[0]].Status.AppliedIndex;
        await ProposeUntil(cluster, status => status.AppliedIndex > last + 20);
        Assert.That(Volatile.Read(ref begun), Is.EqualTo(2));

        gate.Set();
        await ProposeUntil(cluster, static status => status.SnapshotIndex > 0);
    }

    [Test]
    public async Task A_captured_state_that_writes_for_ever_ends_with_the_node()
    {
        var ended = new TaskCompletionSource<Exception>(TaskCreationOptions.RunContinuationsAsynchronously);
        var begun = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using NodeCluster cluster = Start(journal => new UnrulyMachine(journal)
        {
            Writes = (_, content, _) =>
            {
                try
                {
                    while (true)
                    {
                        begun.TrySetResult();
                        content.Write([]);
                    }
                }
                catch (Exception error)
                {
                    ended.TrySetResult(error);
                    throw;
                }
            },
        });
        await ProposeUntil(cluster, _ => begun.Task.IsCompleted);
        await cluster.StopAsync(cluster.Ids[0]);
        Assert.That(await ended.Task.WaitAsync(Eventually.Limit), Is.InstanceOf<OperationCanceledException>());
    }

    [Test]
    public async Task A_reply_is_the_callers_though_the_state_machine_uses_its_memory_again()
    {
        byte[] buffer = new byte[16];
        await using NodeCluster cluster = Start(journal => new UnrulyMachine(journal)
        {
            Replies = reply =>
            {
                reply.CopyTo(buffer);
                return buffer.AsMemory(0, reply.Length);
            },
        });
        RaftNode node = await cluster.LeaderAsync();
        ProposalResult[] results = [await node.ProposeAsync(Encode("a")), await node.ProposeAsync(Encode("b")), await node.ProposeAsync(Encode("c"))];
        Assert.That(results.Select(result => Decode(result.Reply)), Is.EqualTo(["1", "2", "3"]));
    }

    [Test]
    public async Task What_stops_the_node_is_logged_with_its_place_and_what_to_do([Values] bool cancels)
    {
        var log = new LogSink();
        await using var storage = new MemoryStorage();
        var journal = new JournalMachine
        {
            BeforeApply = _ => throw (cancels ? new OperationCanceledException("bad luck") : new InvalidOperationException("bad luck")),
        };
        await using (RaftNode node = Run(storage, journal, log))
        {
            await Eventually.Holds(() => node.Status.Role == Role.Leader, "it leads");
            await Assert.CatchAsync(() => node.ProposeAsync(Encode("x")).AsTask().WaitAsync(Eventually.Limit));
            await Assert.ThrowsAsync<RaftStoppedException>(() => node.Completion.WaitAsync(Eventually.Limit));
            Assert.That(node.Status.Failure?.Message, Is.EqualTo("bad luck"));
        }

        Assert.That(log.Failures, Has.One.Contains("at index 3 of term 2 (bad luck). The node stops").And.One.Contains("Fix it"));
    }

    [Test]
    public async Task A_restore_that_fails_is_logged_with_its_snapshot()
    {
        var log = new LogSink();
        await using var storage = new MemoryStorage();
        await using (RaftNode node = Run(storage, new JournalMachine(), log))
        {
            await Eventually.Holds(() => node.Status.Role == Role.Leader, "it leads");
            for (int i = 0; node.Status.SnapshotIndex == 0; i++)
            {
                await node.ProposeAsync(Encode($"{i}"));
            }
        }

        await using RaftNode broken = Run(
            storage, new UnrulyMachine(new JournalMachine()) { Restores = static (_, _) => throw new FormatException("version 9") }, log);
        await Assert.ThrowsAsync<RaftStoppedException>(() => broken.Completion.WaitAsync(Eventually.Limit));
        Assert.That(log.Failures, Has.One.Contains($"snapshot at index {storage.Recovered.Snapshot!.Id.Index} of term 2").And.One.Contains("(version 9)"));
    }

    private static RaftNodeOptions Often(RaftNodeOptions options) => options with
    {
        Snapshots = new SnapshotPolicy { Entries = 5 },
        Raft = options.Raft with { TrailingEntries = 0, MaxTrailingEntries = 0 },
    };

    private NodeCluster Start(Func<JournalMachine, ISnapshotStateMachine> wrap, Func<RaftNodeOptions, RaftNodeOptions>? configure = null)
        => new(1, journal => InSessions(wrap(journal)), options => Often(configure?.Invoke(options) ?? options));

    private IStateMachine InSessions(IStateMachine machine) => inSessions ? SessionStateMachine.Over(machine) : machine;

    private RaftNode Run(MemoryStorage storage, IStateMachine machine, LogSink log)
    {
        var id = new NodeId(1);
        var options = new RaftNodeOptions { Id = id, Configuration = new ClusterConfiguration([id]), TickInterval = TimeSpan.FromMilliseconds(20) };
        var node = new RaftNode(Often(options), storage, new InMemoryNetwork().CreateTransport(id), InSessions(machine), logger: log.CreateLogger<RaftNode>());
        node.Start();
        return node;
    }

    private async Task ProposeUntil(NodeCluster cluster, Predicate<RaftStatus> reached)
    {
        int proposed = 0;
        await Eventually.RepeatAsync(
            async () =>
            {
                await ProposeAsync(cluster, $"{++proposed}");
                return reached(cluster[cluster.Ids[0]].Status);
            },
            "commands bring it about");
    }

    private async Task ProposeAsync(NodeCluster cluster, string command)
        => await (await cluster.LeaderAsync()).ProposeAsync(Encode(command)).AsTask().WaitAsync(Eventually.Limit);

    private byte[] Encode(string command)
    {
        byte[] bytes = NodeCluster.Command(command);
        return inSessions ? SessionCodec.Encode(SessionCommand.Plain(default, bytes)) : bytes;
    }

    private string Decode(ReadOnlyMemory<byte> reply) => Encoding.UTF8.GetString((inSessions ? SessionCodec.DecodeReply(reply).Payload : reply).Span);
}
