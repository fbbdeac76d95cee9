using NUnit.Framework;
using Raft.Core.Node;

namespace NexaLoak.Tests.Node;

/// <summary>What gives a node's loop its turns.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class WakeSignalTests
{
    [Test]
    public async Task No_signal_is_lost_whether_it_comes_before_the_wait_or_during_it()
    {
        const int Turns = 20_000;
        WakeSignal[] signals = [new(), new()];
        int taken = 0;
        signals[0].Set();
        Task both = Task.WhenAll(PlayAsync(0), PlayAsync(1));
        await Eventually.Holds(() => both.IsCompleted, "two loops have woken each other by turns");
        await both;

        async Task PlayAsync(int player)
        {
            for (int turn = player; turn < Turns; turn += 2)
            {
                await signals[player];
                Assert.That(taken++, Is.EqualTo(turn));
                signals[1 - player].Set();
            }
        }
    }

    [TestCase(false, 1)]
    [TestCase(true, 2)]
    public async Task A_tick_that_may_wait_is_counted_with_the_next(bool mayWait, int ticks)
    {
        var mailbox = new Mailbox(capacity: 1, maxCommandBytes: 1);
        mailbox.LetTickWait(mayWait);
        Task<int> turn = TurnAsync();
        for (int i = 0; i < ticks; i++)
        {
            // Behind the loop in the pool's queue, if that was woken.
            await Task.Yield();
            mailbox.PostTick();
        }

        await Eventually.Holds(() => turn.IsCompleted, "the loop has had its turn");
        Assert.That(await turn, Is.EqualTo(ticks));

        async Task<int> TurnAsync()
        {
            await mailbox.WaitAsync();
            return mailbox.TakeTicks();
        }
    }
}
