using NUnit.Framework;
using Raft.Core.Log;
using Raft.Core.Sessions;
using Raft.Core.StateMachine;
using static NexaLoak.Tests.Sessions.BatchMachine;

namespace NexaLoak.Tests.Sessions;

public sealed class ReplyByPositionTests
{
    private static readonly SessionCommand Open = SessionCommand.Open(default);
    private static readonly SessionCommand SmallTable = SessionCommand.Configure(default, new SessionLimits { MaxReplyBytes = 1024 });

    [Test]
    public void Without_sessions_the_position_can_be_stored_before_the_replies_are_known()
    {
        var batch = new CommandBatch(new Entry(1, 1, EntryType.NoOp, default), new Entry(1, 2, EntryType.Command, default));
        Assert.That(() => batch.Reply(0, [7]), Throws.InvalidOperationException.With.Message.Contains("ReadAll"));

        Assert.That(batch.ReadAll().Select(static command => command.Index), Is.EqualTo(new ulong[] { 2 }));
        Assert.That(batch.Position.Index, Is.EqualTo(2));
        batch.Reply(0, [7]);

        Assert.That(batch.GetReply(1).ToArray(), Is.EqualTo(new byte[] { 7 }));
        Assert.That(() => batch.Reply(1, [7]), Throws.TypeOf<ArgumentOutOfRangeException>());
        Assert.That(() => batch.Reply([7]), Throws.InvalidOperationException);
    }

    [Test]
    public async Task A_duplicate_gets_the_reply_of_the_last_attempt_and_each_command_has_its_time()
    {
        var machine = new BatchMachine();
        IReadOnlyList<Entry> commands = [];
        machine.OnApply = batch =>
        {
            batch.ReadAll();
            batch.Reply(0, "rolled back"u8);
            batch.Reply(1, "rolled back"u8);
            commands = batch.ReadAll();
            Assert.That(commands.Select(command => $"{Text(command)}@{machine.Clock.GetTimestamp()}"), Is.EqualTo(new[] { "a@1", "b@3" }));
            batch.Reply(0, commands[0].Payload.Span);
        };

        string[] replies = await machine.ApplyAsync(Open, Propose(1, 1, "a", 1), Propose(1, 1, "a", 2), Propose(1, 2, "b", 3));

        Assert.That(replies, Is.EqualTo(new[] { "Opened", "a", "a", "" }));
        Assert.That((Text(commands[0]), machine.Clock.GetTimestamp()), Is.EqualTo(("a", 3L)), "a kept list no longer moves the clock");
    }

    [Test]
    public async Task With_sessions_a_reply_after_the_position_is_refused()
    {
        var machine = new BatchMachine();
        machine.OnApply = batch =>
        {
            batch.ReadAll();
            machine.Stored = batch.Position;
            batch.Reply(0, "late"u8);
        };
        await Assert.ThatAsync(
            () => machine.ApplyAsync(Open, Propose(1, 1, "a")),
            Throws.InvalidOperationException.With.Message.Contains("Set all replies before")
        );
    }

    [Test]
    public async Task With_the_default_limits_a_full_batch_is_one_call()
    {
        var machine = new BatchMachine();
        await machine.ApplyAsync(Open);
        List<int> sizes = [];
        machine.OnApply = batch => sizes.Add(batch.ReadAll().Count);

        await machine.ApplyAsync([
            .. Enumerable.Range(1, 1024).Select(i => Propose(1, (ulong)i, "a") with { LowestUnanswered = (ulong)i }),
        ]);

        Assert.That(sizes, Is.EqualTo(new[] { 1024 }));
    }

    [Test]
    public async Task A_batch_ends_before_a_command_whose_session_a_reply_may_evict()
    {
        var machine = new BatchMachine();
        await machine.ApplyAsync(SmallTable, Open, Open);
        List<(int, ulong)> calls = [];
        machine.OnApply = batch =>
        {
            int count = Echo(batch, batch.ReadAll());
            calls.Add((count, batch.Position.Index));
        };
        string large = new('x', 2000);

        Assert.That(await machine.ApplyAsync(Propose(2, 1, large), Propose(3, 1, "b")), Is.EqualTo(new[] { large, "SessionExpired" }));
        Assert.That(calls, Is.EqualTo(new[] { (1, 4UL), (0, 5UL) }));
    }

    [Test]
    public async Task An_unannounced_reply_that_evicts_a_listed_command_fails_before_the_position_is_stored()
    {
        var machine = new BatchMachine();
        await machine.ApplyAsync(SmallTable, Open, Open);
        machine.OnApply = batch =>
        {
            Echo(batch, batch.ReadAll(maxReplyBytes: 10));
            machine.Stored = batch.Position;
        };

        await Assert.ThatAsync(
            () => machine.ApplyAsync(Propose(2, 1, new string('x', 2000)), Propose(3, 1, "b")),
            Throws.InvalidOperationException.With.Message.Contains("log index 5. Pass the size of the largest reply")
        );
        Assert.That(machine.Stored.Index, Is.Zero);
    }

    private static int Echo(CommandBatch batch, IReadOnlyList<Entry> commands)
    {
        for (int position = 0; position < commands.Count; position++)
        {
            batch.Reply(position, commands[position].Payload.Span);
        }

        return commands.Count;
    }
}
