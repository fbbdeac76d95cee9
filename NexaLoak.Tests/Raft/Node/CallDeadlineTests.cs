using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Tests.Node;

/// <summary>Every call ends, with the most precise outcome that is known. Only node 1 campaigns.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class CallDeadlineTests
{
    private static readonly NodeId One = new(1), Two = new(2), Three = new(3);

    [Test]
    [Long]
    public async Task A_follower_that_cannot_apply_returns_the_reply_and_refuses_reads([Values] bool diskHangs)
    {
        await using NodeCluster cluster = await StartAsync();
        if (diskHangs)
        {
            cluster.Storages[Three].Hang();
        }
        else
        {
            cluster.Tamper = message => message.To == Three && message.Type == MessageType.AppendRequest ? null : message;
        }

        ProposalResult result = await Limited(cluster[Three].ForwardAsync(NodeCluster.Command("x")).AsTask());

        Assert.That((result.IsPendingLocally, result.Reply.IsEmpty), Is.EqualTo((true, false)));
        Assert.That(cluster.Machines[One].Commands, Has.Member("x"));
        await Assert.ThatAsync(
            () => cluster[Three].ReadBarrierAsync(ReadConsistency.Linearizable).AsTask().WaitAsync(Eventually.Limit),
            Throws.TypeOf<NotLeaderException>().With.Message.Contains("Ask another node"));
        await Eventually.Holds(() => !diskHangs || !cluster[Three].Status.IsReady, "a node whose disk hangs is not ready");
    }

    [Test]
    public async Task A_follower_that_gets_heartbeats_but_no_entries_is_degraded_until_they_arrive()
    {
        await using NodeCluster cluster = await StartAsync();
        cluster.Tamper = message => message.To == Three && !message.Entries.IsEmpty ? null : message;

        await cluster.ProposeAsync("x");

        await Eventually.Holds(
            () => cluster[Three].Status is { IsReady: false } status
                && RaftHealth.Evaluate(status) is { State: RaftHealthState.Degraded } health
                && health.Reason.Contains("MTU", StringComparison.Ordinal),
            "it reports that no entries arrive");
        cluster.Tamper = message => message;
        await Eventually.Holds(() => cluster[Three].Status is { IsReady: true, IsReplicationStalled: false }, "it has caught up");
    }

    [Test]
    public async Task A_proposal_that_no_follower_stores_ends_as_unknown()
    {
        await using NodeCluster cluster = await StartAsync();
        cluster.Storages[Two].Hang();
        cluster.Storages[Three].Hang();

        await Assert.ThatAsync(
            () => Limited(cluster[One].ProposeAsync(NodeCluster.Command("x")).AsTask()),
            Throws.TypeOf<OutcomeUnknownException>().With.Message.Contains("No majority stored"));
    }

    [Test]
    public async Task A_burst_travels_in_batches_and_no_outcome_is_unknown([Values] bool leaderIsOlder)
    {
        await using NodeCluster cluster = await StartAsync(options => options with { TickInterval = TimeSpan.FromMilliseconds(200) });
        int largest = 0;
        cluster.Tamper = message =>
        {
            if (message.Type == MessageType.ForwardedProposal)
            {
                largest = Math.Max(largest, message.Entries.Length);
            }

            return leaderIsOlder && message.Type == MessageType.ProposalResponse ? message with { AcceptsBatches = false } : message;
        };

        bool[] applied = await Limited(
            Task.WhenAll(Enumerable.Range(0, 10_000).Select(i => IsAppliedAsync(cluster[Two].ForwardAsync, $"{i}"))));

        Assert.That(cluster.Machines[One].Commands, Has.Length.EqualTo(applied.Count(static done => done) + 1).And.Unique);
        Assert.That(largest, leaderIsOlder ? Is.EqualTo(1) : Is.GreaterThan(1));
    }

    [Test]
    public async Task A_leader_refuses_commands_while_its_state_machine_is_far_behind()
    {
        await using NodeCluster cluster = await StartAsync(
            options => options with { MaxApplyBacklog = 5, MaxApplyStallTicks = int.MaxValue });
        using var gate = new ManualResetEventSlim();
        cluster.Machines[One].BeforeApply = _ => gate.Wait(Eventually.Limit);
        Task<bool>[] backlog = [.. Enumerable.Range(0, 6).Select(i => IsAppliedAsync(cluster[One].ProposeAsync, $"{i}"))];

        await Eventually.Holds(() => cluster[One].Status.IsOverloaded, "the leader is overloaded");
        Assert.That(await IsAppliedAsync(cluster[One].ProposeAsync, "refused"), Is.False);
        Assert.That(await IsAppliedAsync(cluster[Two].ForwardAsync, "refused"), Is.False);
        Assert.That(RaftHealth.Evaluate(cluster[One].Status).State, Is.EqualTo(RaftHealthState.Degraded));

        gate.Set();
        Assert.That(await Limited(Task.WhenAll(backlog)), Is.All.True);
        Assert.That(await IsAppliedAsync(cluster[One].ProposeAsync, "taken"), Is.True);
    }

    private static Task<T> Limited<T>(Task<T> call) => call.WaitAsync(Eventually.Limit);

    /// <summary>False when the command is refused as overloaded. Any other failure is thrown.</summary>
    private static async Task<bool> IsAppliedAsync(
        Func<ReadOnlyMemory<byte>, CancellationToken, ValueTask<ProposalResult>> send, string command)
    {
        try
        {
            await send(NodeCluster.Command(command), CancellationToken.None);
            return true;
        }
        catch (ProposalDroppedException refusal) when (refusal.Reason == ProposalStatus.Overloaded)
        {
            return false;
        }
    }

    /// <summary>Without check-quorum, a loaded machine does not cost node 1 its leadership.</summary>
    private static async Task<NodeCluster> StartAsync(Func<RaftNodeOptions, RaftNodeOptions>? configure = null)
    {
        var cluster = new NodeCluster(3, configure: options => (configure?.Invoke(options) ?? options) with
        {
            Raft = new RaftOptions { Priority = options.Id == One ? 100 : 0, CheckQuorum = false, ElectionTicks = 30 },
        });
        await cluster.ProposeAsync("first");
        await cluster.AllHaveApplied("first");
        return cluster;
    }
}
