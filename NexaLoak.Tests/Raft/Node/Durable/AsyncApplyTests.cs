using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using NUnit.Framework;
using Raft.Core.Hosting;
using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Sessions;
using Raft.Core.StateMachine;
using Raft.Core.Storage;
using Raft.Core.Transport;
using Raft.Transport.Grpc.Hosting;
using static NexaLoak.Tests.Node.Durable.DiskMachine;

namespace NexaLoak.Tests.Node.Durable;

public sealed class AsyncApplyTests
{
    [Test]
    public void Commands_that_commit_during_a_batch_form_the_next_and_callers_wait_for_theirs()
    {
        using DurableCluster cluster = new DurableCluster(3, snapshotEntries: 1000).Start();
        DurableHost leader = cluster.Leader;
        var stored = new TaskCompletionSource();
        leader.OnStep = (_, _) => stored.Task;
        List<Task<ProposalResult>> proposals = [];
        for (int i = 0; i < 10; i++)
        {
            proposals.Add(leader.Node.ProposeAsync(cluster.NextCommand()).AsTask());
            cluster.Until(() => leader.Node.Status.CommitIndex == leader.Node.Status.AppliedIndex + (ulong)proposals.Count, "it commits");
        }

        Task read = leader.Node.ReadBarrierAsync(ReadConsistency.Linearizable).AsTask();
        cluster.Pass(seconds: 1);
        Assert.That(proposals.Append(read).Where(call => call.IsCompleted), Is.Empty);

        stored.SetResult();
        cluster.Await(read);
        Assert.That(leader.Machine.Batches.TakeLast(2).Select(batch => batch.Length), Is.EqualTo(new[] { 1, 9 }));
        Assert.That(proposals.Select(call => BitConverter.ToInt32(cluster.Await(call).Reply.Span)), Is.EqualTo(Enumerable.Range(1, 10)));
    }

    [Test]
    public void A_batch_has_at_most_1024_entries()
    {
        using DurableCluster cluster = new DurableCluster(1, snapshotEntries: 10_000).Start();
        DurableHost host = cluster.Leader;
        cluster.Await(Task.WhenAll([.. Enumerable.Range(0, 2500).Select(_ => host.Node.ProposeAsync(cluster.NextCommand()).AsTask())]));
        Assert.That(host.Machine.Batches.Max(batch => batch.Length), Is.EqualTo(1024));
    }

    [Test]
    public void An_exception_stops_the_node_and_compacts_nothing([Values(0, 1, 2)] int failingStep, [Values] bool isCancellation)
    {
        using var cluster = new DurableCluster(1, snapshotEntries: 1);
        DurableHost host = cluster.Hosts[0];
        Exception thrown = isCancellation ? new OperationCanceledException() : new IOException("disk full");
        host.OnStep = (step, _) => step == (Step)failingStep ? throw thrown : Task.CompletedTask;
        host.Start();

        Assert.That(cluster.FailureOf(host), Is.SameAs(thrown));
        Assert.That(host.Disk.Recovered.Snapshot, Is.Null);
    }

    [Test]
    public void A_state_machine_that_leaves_commands_unread_stops_the_node()
    {
        using DurableCluster cluster = new DurableCluster(1).Start();
        DurableHost host = cluster.Leader;
        host.Machine.StopsEarly = true;
        Assert.That(() => cluster.Propose(1), Throws.TypeOf<OutcomeUnknownException>());
        Assert.That(cluster.FailureOf(host).Message, Does.Contain("before its loop"));
    }

    [Test]
    public void A_stop_cancels_the_batch_and_waits_for_it_only_briefly([Values] bool honorsToken)
    {
        using DurableCluster cluster = new DurableCluster(1).Start();
        DurableHost host = cluster.Leader;
        var stored = new TaskCompletionSource();
        CancellationToken token = default;
        host.OnStep = (_, stop) =>
        {
            token = stop;
            (honorsToken ? stop : default).Register(() => stored.SetCanceled(stop));
            return stored.Task;
        };
        Task proposal = host.Node.ProposeAsync(cluster.NextCommand()).AsTask();
        cluster.Until(() => token.CanBeCanceled, "the batch begins");
        cluster.Await(host.Node.StopAsync());

        Assert.That(token.IsCancellationRequested);
        Assert.That(host.Node.Completion.IsCompletedSuccessfully);
        Assert.That(() => cluster.Await(proposal), Throws.TypeOf<OutcomeUnknownException>());

        host.Crash();
        host.OnStep = (_, _) => Task.CompletedTask;
        host.Start();
        Assert.That(cluster.Leader.Lines, Is.EqualTo(new[] { "command 1" }));
    }

    [Test]
    public void A_leader_whose_batch_hangs_hands_over()
    {
        using DurableCluster cluster = new DurableCluster(3).Start();
        DurableHost leader = cluster.Leader;
        leader.OnStep = (_, _) => new TaskCompletionSource().Task;
        Assert.That(() => cluster.Propose(1), Throws.TypeOf<OutcomeUnknownException>());
        Assert.That(leader.Node.Status.IsStateMachineStalled);
        Assert.That(cluster.Leader, Is.Not.SameAs(leader));
    }

    [Test]
    public void A_retry_gets_its_first_reply_in_the_same_batch_after_a_restart_and_after_a_restore()
    {
        using var cluster = new DurableCluster(3);
        cluster.Hosts.ForEach(host => host.UsesSessions = true);
        DurableHost follower = cluster.Start().Follower;
        follower.Crash();
        DurableHost leader = cluster.Leader;
        ulong session = cluster.Await(Send(leader, SessionCommand.Open(default))).Session;
        SessionCommand command = SessionCommand.Propose(default, session, sequence: 1, lowestUnanswered: 1, cluster.NextCommand());
        List<SessionReply> replies = [.. cluster.Await(Task.WhenAll(Send(leader, command), Send(leader, command)))];

        cluster.Pass(seconds: 3);
        cluster.Propose(40);
        follower.Start();
        cluster.UntilCaughtUp(follower);
        Assert.That(follower.Machine.Steps, Has.One.EqualTo(Step.Restore));
        cluster.Hosts.ForEach(host => host.Crash());
        replies.Add(cluster.Await(Send(cluster.Start().Leader, command)));

        cluster.Hosts.ForEach(cluster.UntilCaughtUp);
        Assert.That(replies.Select(reply => BitConverter.ToInt32(reply.Payload.Span)), Is.EqualTo(new[] { 1, 1, 1 }));
        Assert.That(follower.Lines, Is.EqualTo(new[] { "command 1" }));

        static async Task<SessionReply> Send(DurableHost host, SessionCommand command) =>
            SessionCodec.DecodeReply((await host.Node.ProposeAsync(SessionCodec.Encode(command))).Reply);
    }

    [Test]
    public void A_batch_shows_only_commands_and_has_a_position_only_at_its_end()
    {
        var batch = new CommandBatch(new Entry(1, 4, EntryType.Command, new byte[] { 7 }), new Entry(2, 5, EntryType.NoOp, default));
        Assert.That(() => batch.Reply([1]), Throws.InvalidOperationException);
        foreach (Entry command in batch)
        {
            Assert.That(command.Index, Is.EqualTo(4));
            Assert.That(() => batch.Position, Throws.InvalidOperationException);
            byte[] reused = [8];
            batch.Reply(reused);
            reused[0] = 9;
        }

        Assert.That(batch.Position.Index, Is.EqualTo(5));
        Assert.That(batch.GetReply(0).ToArray(), Is.EqualTo(new byte[] { 8 }));
        Assert.That(() => batch.Reply([1]), Throws.InvalidOperationException);
        Assert.That(() => new CommandBatch(), Throws.ArgumentException);
    }

    [Test]
    public async Task AddRaft_runs_the_state_machine_that_the_application_resolves()
    {
        await using ServiceProvider provider = Host().Services.BuildServiceProvider();
        RaftNode node = provider.GetRequiredService<RaftNode>();
        node.Start();
        await node.WhenReadyAsync().WaitAsync(Eventually.Limit);
        await node.ProposeAsync("a"u8.ToArray());
        Assert.That(provider.GetRequiredService<DiskMachine>().Batches[^1], Is.EqualTo(new[] { "a" }));
    }

    [Test]
    public async Task AddRaft_refuses_two_state_machines()
    {
        await using ServiceProvider provider = Host().UseStateMachine<JournalMachine>().Services.BuildServiceProvider();
        Assert.That(() => provider.GetRequiredService<RaftNode>(), Throws.InvalidOperationException.With.Message.Contains("Remove one"));
    }

    private static IRaftBuilder Host()
    {
        Dictionary<string, string?> settings = new()
        {
            ["Raft:ClusterId"] = "test",
            ["Raft:NodeId"] = "1",
            ["Raft:Peers:1"] = "http://127.0.0.1:1",
            ["Raft:Transport:AllowPlaintextOnLoopback"] = "true",
        };
        return new ServiceCollection()
            .AddSingleton<IRaftStorage>(new MemoryStorage())
            .AddSingleton(new InMemoryNetwork().CreateTransport(new NodeId(1)))
            .AddSingleton(new MachineDisk())
            .AddSingleton<Func<Step, CancellationToken, Task>>(async (_, _) => await Task.Yield())
            .AddRaft(new ConfigurationBuilder().AddInMemoryCollection(settings).Build().GetSection("Raft"))
            .UseAsyncStateMachine<DiskMachine>();
    }
}
