using Raft.Core.Log;
using Raft.Core.StateMachine;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>Applies each batch in a transaction that may be rolled back and repeated. Calls take time and ignore cancellation.</summary>
internal class AsyncLedgerMachine(MachineSite site) : LedgerMachine(site), IAsyncStateMachine
{
    private static readonly byte[] _rolledBackReply = Encode(0);

    private CommandBatch? _lastBatch;

    private NodeWorld World => Site.World;

    public async ValueTask ApplyAsync(CommandBatch batch, CancellationToken cancellationToken)
    {
        BeginCall();
        while (World.OneIn(10))
        {
            RollBack(batch);
            await WorkAsync(isRare: false);
        }

        List<(Entry Command, long LogTime)> commands = World.OneIn(2) ? ReadInLoop(batch) : ReadAtOnce(batch);
        AppliedPosition position = batch.Position;
        await WorkAsync(isRare: false);
        commands.ForEach(read => Record(read.Command, read.LogTime));
        Store(State, position);
        _lastBatch = batch;
        EndCall();
    }

    public virtual async ValueTask<IStateMachineSnapshot> CaptureAsync(CancellationToken cancellationToken)
    {
        BeginCall();
        await WorkAsync(isRare: true);
        EndCall();
        return CaptureState();
    }

    /// <summary>Not atomic, as the contract allows: a crash in the middle leaves no position.</summary>
    public async ValueTask RestoreAsync(Stream content, AppliedPosition position, CancellationToken cancellationToken)
    {
        BeginCall();
        LedgerState restored = LedgerState.Read(content);
        restored.RequireCoveredBy(position.Index, World);
        Store(default, default);
        await WorkAsync(isRare: true);
        Store(restored, position);
        Replace(restored);
        EndCall();
    }

    public override async ValueTask<ulong> ComputeChecksumAsync()
    {
        BeginCall();
        await WorkAsync(isRare: false);
        EndCall();
        return await base.ComputeChecksumAsync();
    }

    protected virtual void Store(LedgerState state, AppliedPosition position) { }

    /// <summary>Waits for I/O.</summary>
    /// <param name="isRare">Random faults would seldom hit this kind of call.</param>
    /// <exception cref="OperationCanceledException">The process has crashed.</exception>
    protected async Task WorkAsync(bool isRare)
    {
        long delay = Site.HasEnded ? 0 : Site.Host.BeginWork(isRare);
        if (delay > 0 || !World.OneIn(4))
        {
            await Site.Clock.DelayAsync(delay + World.Random.Wait((isRare ? 4 : 1) * NodeWorld.Millisecond));
        }

        if (Site.HasEnded)
        {
            throw new OperationCanceledException();
        }
    }

    private List<(Entry, long)> ReadInLoop(CommandBatch batch)
    {
        List<(Entry, long)> commands = [];
        foreach (Entry command in batch)
        {
            commands.Add((command, LogTime));
            if (ReplyTo(command.Payload) is { IsEmpty: false } reply)
            {
                batch.Reply(reply.Span);
            }
        }

        return commands;
    }

    /// <summary>Replies backwards. With sessions, a claim of very large replies ends the batch early.</summary>
    private List<(Entry, long)> ReadAtOnce(CommandBatch batch)
    {
        IReadOnlyList<Entry> commands = batch.ReadAll(maxReplyBytes: World.Pick([sizeof(ulong), 30 << 20]));
        if (batch == _lastBatch)
        {
            World.Count(NodeOccurrence.BatchSplit);
        }

        for (int i = commands.Count - 1; i >= 0; i--)
        {
            if (ReplyTo(commands[i].Payload) is { IsEmpty: false } reply)
            {
                batch.Reply(i, reply.Span);
            }
        }

        return [.. commands.Select(command => (command, LogTime))];
    }

    /// <summary>An attempt that fails at a command or at its commit, after replies that no caller may get.</summary>
    private void RollBack(CommandBatch batch)
    {
        World.Count(NodeOccurrence.BatchRolledBack);
        if (World.OneIn(3))
        {
            for (int i = batch.ReadAll().Count - 1; i >= 0; i--)
            {
                batch.Reply(i, _rolledBackReply);
            }

            return;
        }

        foreach (Entry unused in batch)
        {
            batch.Reply(_rolledBackReply);
            if (World.OneIn(3))
            {
                return;
            }
        }

        _ = batch.Position;
    }
}
