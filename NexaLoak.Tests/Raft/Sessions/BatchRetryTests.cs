using System.Text;
using NUnit.Framework;
using Raft.Core.Log;
using Raft.Core.Sessions;
using Raft.Core.StateMachine;
using static NexaLoak.Tests.Sessions.BatchMachine;

namespace NexaLoak.Tests.Sessions;

public sealed class BatchRetryTests
{
    private static readonly SessionCommand Open = SessionCommand.Open(default);

    [Test]
    public void Without_sessions_a_new_loop_starts_at_the_first_command_and_discards_the_replies([Values(1, 2, 3)] int failAfter)
    {
        var batch = new CommandBatch(Command(1), new Entry(1, 2, EntryType.NoOp, default), Command(3));
        RollBack(batch, failAfter);

        List<ulong> seen = [];
        foreach (Entry command in batch)
        {
            Assert.That(() => batch.Position, Throws.InvalidOperationException);
            seen.Add(command.Index);
        }

        Assert.That(seen, Is.EqualTo(new ulong[] { 1, 3 }));
        Assert.That(new[] { batch.GetReply(0).Length, batch.GetReply(2).Length }, Has.All.Zero);
    }

    [Test]
    public async Task A_retry_sees_the_same_commands_and_times_despite_a_duplicate_and_an_expiry([Values(1, 2, 3, 4)] int failAfter)
    {
        const ulong Late = 4_000_000;
        var machine = new BatchMachine();
        await machine.ApplyAsync(Open);
        List<string> seen = [];
        machine.OnApply = batch =>
        {
            RollBack(batch, failAfter);
            foreach (Entry command in batch)
            {
                seen.Add($"{Text(command)}@{machine.Clock.GetTimestamp()}");
                batch.Reply(command.Payload.Span);
            }

            machine.Stored = batch.Position;
        };

        string[] replies = await machine.ApplyAsync(
            Propose(1, 1, "a", time: 10),
            Propose(1, 1, "a", time: 20),
            Propose(1, 2, "b", time: 30),
            Propose(1, 3, "c", Late),
            Open,
            Propose(6, 1, "d", Late)
        );

        Assert.That(seen, Is.EqualTo(new[] { "a@10", "b@30", $"d@{Late}" }));
        Assert.That(replies, Is.EqualTo(new[] { "a", "a", "b", "SessionExpired", "Opened", "d" }));
    }

    /// <summary>The limits of the walk are so small that the oversized replies of a failed attempt evict sessions.</summary>
    [Test]
    public async Task Random_batches_with_failed_attempts_end_like_single_commands([Range(1, 4)] int seed, [Values] bool repliesByPosition)
    {
        var random = new Random(seed);
        var walk = new SessionWalk();
        Assert.That(Enumerable.Range(0, 1500).Select(_ => walk.Take(random.Next())).OfType<string>().ToList(), Is.Empty);
        var reference = new SessionReplica();
        var machine = new BatchMachine();
        int count = 0;
        byte[] Execute(Entry command) => Encoding.UTF8.GetBytes(TallyMachine.ReplyTo(Text(command), ++count));
        machine.OnApply = batch =>
        {
            for (int failures = random.Next(3); failures > 0; failures--)
            {
                RollBack(batch, failAfter: random.Next(1, 12));
            }

            (repliesByPosition ? (Action<CommandBatch, Func<Entry, byte[]>>)ReplyByPosition : ReplyInLoop)(batch, Execute);
            machine.Stored = batch.Position;
        };

        for (int next = 0, size; next < walk.Log.Count; next += size)
        {
            size = Math.Min(random.Next(1, 40), walk.Log.Count - next);
            List<(byte[] Command, byte[] Reply)> part = walk.Log.GetRange(next, size);
            CommandBatch batch = machine.NextBatch(part.Select(static entry => entry.Command));
            await machine.Sessions.ApplyAsync(batch, default);

            part.ForEach(entry => reference.Apply(entry.Command));
            ReadOnlyMemory<byte> table = PositionCodec.Decode(machine.Stored).Sessions;
            Assert.That(part.Index().All(entry => batch.GetReply(entry.Index).Span.SequenceEqual(entry.Item.Reply)), $"replies at {next}");
            Assert.That(reference.Snapshot().AsSpan().StartsWith(table.Span), $"the stored sessions at {next}");
            Assert.That((machine.Stored.Index, count), Is.EqualTo((reference.Index, reference.Tally.Commands.Count)));
            Assert.That(machine.Clock.GetTimestamp(), Is.EqualTo(reference.Machine.LogTime));
        }

        Assert.That(new[] { walk.Suppressed, walk.Evictions }, Has.All.Positive);
    }

    [Test]
    public async Task A_call_that_threw_can_be_repeated_from_outside_the_sessions()
    {
        var machine = new BatchMachine();
        CommandBatch batch = machine.NextBatch([SessionCodec.Encode(Open), SessionCodec.Encode(Propose(1, 1, "a"))]);
        machine.OnApply = static batch =>
        {
            RollBack(batch, failAfter: 2);
            throw new IOException();
        };
        await Assert.ThatAsync(() => machine.Sessions.ApplyAsync(batch, default).AsTask(), Throws.TypeOf<IOException>());

        machine.OnApply = ReadToEnd;
        await machine.Sessions.ApplyAsync(batch, default);
        Assert.That(Replies(batch, 2), Is.EqualTo(new[] { "Opened", "a" }));
        Assert.That(() => ReadToEnd(batch), Throws.InvalidOperationException.With.Message.Contains("already applied"));
    }

    [Test]
    public async Task A_last_attempt_that_ends_early_is_refused()
    {
        var machine = new BatchMachine();
        machine.OnApply = static batch =>
        {
            ReadToEnd(batch);
            RollBack(batch, failAfter: 1);
        };
        await Assert.ThatAsync(
            () => machine.ApplyAsync(Open, Propose(1, 1, "a")),
            Throws.InvalidOperationException.With.Message.Contains("before its loop")
        );
    }

    [Test]
    public async Task A_position_with_the_replies_of_another_attempt_is_refused()
    {
        var machine = new BatchMachine();
        machine.OnApply = batch =>
        {
            RollBack(batch, failAfter: 2);
            machine.Stored = batch.Position;
            ReadToEnd(batch);
        };
        await Assert.ThatAsync(
            () => machine.ApplyAsync(Open, Propose(1, 1, "a")),
            Throws.InvalidOperationException.With.Message.Contains("position from one loop")
        );
    }

    [Test]
    public void A_loop_does_not_continue_after_another_has_begun()
    {
        var batch = new CommandBatch(Command(1), Command(2));
        using IEnumerator<Entry> outer = batch.GetEnumerator();
        outer.MoveNext();
        ReadToEnd(batch);
        Assert.That(outer.MoveNext, Throws.InvalidOperationException.With.Message.Contains("nested loops"));
    }

    [Test]
    public void Being_able_to_retry_allocates_nothing_for_each_command()
    {
        var machine = new BatchMachine();
        ulong sequence = 0;
        Measure([SessionCodec.Encode(Open)]);
        long[] bytes = [.. new[] { 200, 100, 200 }.Select(size => Measure([.. Enumerable.Range(0, size).Select(_ => Next())]))];

        TestContext.Out.WriteLine($"{bytes[1]} bytes for 100 commands, {bytes[2]} for 200");
        Assert.That((bytes[2] - bytes[1]) / 100, Is.LessThanOrEqualTo(32), "the size of an array with a short reply");

        byte[] Next() => SessionCodec.Encode(SessionCommand.Propose(default, 1, ++sequence, sequence, "a"u8.ToArray()));

        long Measure(byte[][] commands)
        {
            CommandBatch batch = machine.NextBatch(commands);
            long before = GC.GetAllocatedBytesForCurrentThread();
            Task applied = machine.Sessions.ApplyAsync(batch, default).AsTask();
            long allocated = GC.GetAllocatedBytesForCurrentThread() - before;
            Assert.That(applied.IsCompletedSuccessfully);
            return allocated;
        }
    }

    private static Entry Command(ulong index) => new(1, index, EntryType.Command, default);

    /// <summary>An attempt that fails at a command, or at the commit if there are fewer.</summary>
    private static void RollBack(CommandBatch batch, int failAfter)
    {
        foreach (Entry _ in batch)
        {
            batch.Reply(new byte[700]);
            if (--failAfter == 0)
            {
                return;
            }
        }

        Assert.That(batch.Position.Index, Is.Positive);
    }

    private static void ReplyInLoop(CommandBatch batch, Func<Entry, byte[]> execute)
    {
        foreach (Entry command in batch)
        {
            batch.Reply(execute(command));
        }
    }

    private static void ReplyByPosition(CommandBatch batch, Func<Entry, byte[]> execute)
    {
        List<byte[]> replies = [.. batch.ReadAll(maxReplyBytes: 330).Select(execute)];
        for (int position = replies.Count - 1; position >= 0; position--)
        {
            batch.Reply(position, replies[position]);
        }
    }
}
