using NUnit.Framework;
using Raft.Core.Node;
using Raft.Core.Sessions;

namespace NexaLoak.Tests.Sessions;

/// <summary>A client's deadline counts from the call, whatever the call waits for.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class RaftClientDeadlineTests
{
    [Test]
    public async Task Calls_share_the_opening_of_a_session_and_none_is_unknown_when_it_fails()
    {
        (var raft, var time, var opening) = (new ScriptedRaft(), new ManualTimeProvider(), new TaskCompletionSource<byte[]>());
        raft.Script.Enqueue(_ => opening.Task);
        await using var client = new RaftClient(raft, time: time);
        Task[] calls = [.. Enumerable.Range(0, 50).Select(_ => client.ProposeAsync("x"u8.ToArray()).AsTask())];

        time.Advance(new RaftSessionOptions().RetryFor);
        opening.SetException(new OutcomeUnknownException("no answer"));
        await Eventually.Holds(() => calls.All(call => call.IsCompleted), "every call ends");

        Assert.That(calls.Select(call => call.Exception?.InnerException), Is.All.TypeOf<NotLeaderException>());
        Assert.That(raft.Attempts, Is.EqualTo(1));
    }

    [Test]
    public async Task Calls_that_wait_for_the_window_beyond_their_deadline_are_not_sent()
    {
        (var raft, var time, var answer) = (new ScriptedRaft(), new ManualTimeProvider(), new TaskCompletionSource<byte[]>());
        await RaftSession.ConfigureAsync(raft, new SessionLimits { Window = 1 }, time: time);
        await using RaftSession session = await RaftSession.OpenAsync(raft, time: time);
        raft.Script.Enqueue(_ => answer.Task);
        Task[] calls = [.. Enumerable.Range(0, 5).Select(_ => session.ProposeAsync("x"u8.ToArray()).AsTask())];

        time.Advance(new RaftSessionOptions().RetryFor);
        answer.SetException(new OutcomeUnknownException("no answer"));
        await Eventually.Holds(() => calls.All(call => call.IsCompleted), "every call ends");

        Assert.That(calls[0].Exception?.InnerException, Is.TypeOf<OutcomeUnknownException>());
        Assert.That(calls[1..].Select(call => call.Exception?.InnerException), Is.All.TypeOf<ProposalDroppedException>());
    }
}
