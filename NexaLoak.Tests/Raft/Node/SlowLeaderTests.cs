using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Tests.Node;

/// <summary>A follower forwards more commands than its leader answers in time.</summary>
internal sealed class SlowLeaderTests
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);

    [Test]
    public async Task Commands_that_would_not_be_answered_in_time_are_refused_and_not_sent()
    {
        // The 1,024 commands in flight take 32 of the 50 ticks that a call may last.
        const int AnswersPerTick = 32;
        var scheduler = new ManualScheduler();
        var cluster = new NodeCluster(3, configure: OnlyNode1Campaigns, time: _ => scheduler.AwakeTime, scheduler: scheduler);
        RaftNode follower = cluster[new NodeId(2)];
        await scheduler.AdvanceUntilAsync(Tick, () => follower.Status.IsReady, "node 1 leads");
        Queue<Message> answers = [];
        cluster.Tamper = Hold;

        Task[] calls = [.. Enumerable.Range(0, 3_000).Select(i => follower.ForwardAsync(NodeCluster.Command($"{i}")).AsTask())];
        for (int tick = 0; tick < 60; tick++)
        {
            scheduler.Advance(Tick);
            Release(AnswersPerTick);
        }

        Task stopping = cluster.DisposeAsync().AsTask();
        await scheduler.AdvanceUntilAsync(Tick, () => stopping.IsCompleted && calls.All(static call => call.IsCompleted), "all calls end");
        await stopping;

        Assert.That(calls.Count(static call => call.IsCompletedSuccessfully), Is.GreaterThan(1_024));
        Assert.That(
            calls.Select(static call => call.Exception?.InnerException).OfType<Exception>(),
            Is.Not.Empty.And.All.Matches<Exception>(static error => error is ProposalDroppedException { Reason: ProposalStatus.Overloaded })
        );

        Message? Hold(Message message)
        {
            if (message.Type != MessageType.ProposalResponse)
            {
                return message;
            }

            answers.Enqueue(message);
            return null;
        }

        void Release(int count)
        {
            for (int i = 0; i < count && answers.TryDequeue(out Message answer); i++)
            {
                cluster.Network.CreateTransport(answer.From).Send(answer);
            }
        }
    }

    private static RaftNodeOptions OnlyNode1Campaigns(RaftNodeOptions options) =>
        options with
        {
            TickInterval = Tick,
            Raft = new RaftOptions { Priority = options.Id.Value == 1 ? 100 : 0 },
        };
}
