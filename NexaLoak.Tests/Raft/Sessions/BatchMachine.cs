using System.Text;
using Raft.Core.Log;
using Raft.Core.Sessions;
using Raft.Core.StateMachine;

namespace NexaLoak.Tests.Sessions;

/// <summary>A durable state machine behind sessions, fed by hand. The test supplies its <c>ApplyAsync</c>.</summary>
internal sealed class BatchMachine : IDurableStateMachine
{
    private ulong _index;

    public BatchMachine() => Sessions = AsyncSessionStateMachine.Over(this, Clock);

    public LogClock Clock { get; } = new();

    public AsyncSessionStateMachine Sessions { get; }

    public Action<CommandBatch> OnApply { get; set; } = ReadToEnd;

    public AppliedPosition Stored { get; set; }

    public long TimeInRestore { get; private set; }

    public static SessionCommand Propose(ulong session, ulong sequence, string text, ulong time = 0) =>
        SessionReplica.At(time, SessionCommand.Propose(default, session, sequence, lowestUnanswered: 1, SessionReplica.Bytes(text)));

    public static string Text(Entry command) => Encoding.UTF8.GetString(command.Payload.Span);

    public static void ReadToEnd(CommandBatch batch)
    {
        foreach (Entry command in batch)
        {
            batch.Reply(command.Payload.Span);
        }
    }

    public static string[] Replies(CommandBatch batch, int count) =>
        [
            .. Enumerable
                .Range(0, count)
                .Select(offset => SessionCodec.DecodeReply(batch.GetReply(offset)))
                .Select(reply => reply.Status == SessionStatus.Applied ? Encoding.UTF8.GetString(reply.Payload.Span) : $"{reply.Status}"),
        ];

    public CommandBatch NextBatch(IEnumerable<byte[]> commands) =>
        new([.. commands.Select(command => new Entry(1, ++_index, EntryType.Command, command))]);

    /// <returns>The reply to each command, or its status if it was not applied.</returns>
    public async Task<string[]> ApplyAsync(params SessionCommand[] commands)
    {
        CommandBatch batch = NextBatch(commands.Select(static command => SessionCodec.Encode(command)));
        await Sessions.ApplyAsync(batch, default);
        return Replies(batch, commands.Length);
    }

    public ValueTask ApplyAsync(CommandBatch batch, CancellationToken cancellationToken)
    {
        OnApply(batch);
        return ValueTask.CompletedTask;
    }

    public ValueTask<AppliedPosition> OpenAsync(CancellationToken cancellationToken) => new(Stored);

    public ValueTask FlushAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;

    public ValueTask<IStateMachineSnapshot> CaptureAsync(CancellationToken cancellationToken) =>
        new(StateMachineSnapshot.WrittenBy(static content => content.WriteByte(0)));

    public ValueTask RestoreAsync(Stream content, AppliedPosition position, CancellationToken cancellationToken)
    {
        (Stored, TimeInRestore) = (position, Clock.GetTimestamp());
        return ValueTask.CompletedTask;
    }
}
