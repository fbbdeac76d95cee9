using Microsoft.Extensions.Logging;
using Raft.Core.Log;
using Raft.Core.Node.Snapshots;
using Raft.Core.StateMachine;
using Raft.Core.Storage;

namespace Raft.Core.Node;

/// <summary>
/// Calls an asynchronous state machine, and logs which step failed. Only a failed capture does not stop the node. Used by the apply loop.
/// </summary>
internal sealed partial class AsyncStateMachineHost(
    IAsyncStateMachine machine,
    IRaftStorage storage,
    Action<Exception> onSnapshotAbandoned,
    ILogger logger
)
{
    private readonly ILogger _logger = logger;

    public bool IsDurable => machine is IDurableStateMachine;

    /// <summary>The last entry that the state machine holds; <c>default</c> if it holds none.</summary>
    public async ValueTask<LogId> OpenAsync(RecoveredState log, CancellationToken cancellationToken)
    {
        if (machine is not IDurableStateMachine durable)
        {
            return default;
        }

        AppliedPosition position = await durable.OpenAsync(cancellationToken).ConfigureAwait(false);
        LogId last = ResumeCheck.Verify(position, log, storage.StorageId, usesSessions: machine is ITimedStateMachine);
        LogOpened(last.Index);
        return last;
    }

    public CommandBatch CreateBatch(ReadOnlySpan<Entry> entries) => new(entries, storage.StorageId);

    public async ValueTask ApplyAsync(CommandBatch batch, ulong first, ulong last, CancellationToken cancellationToken)
    {
        try
        {
            await machine.ApplyAsync(batch, cancellationToken).ConfigureAwait(false);
            batch.Complete();
        }
        catch (Exception error) when (StateMachineHost.IsOutOfMemory(error))
        {
            StateMachineHost.LogOutOfMemory(_logger, first);
            throw;
        }
        catch (Exception error) when (!IsStop(error, cancellationToken))
        {
            LogBatchFailed(first, last, error.Message);
            throw;
        }
    }

    public async ValueTask FlushAsync(ulong applied, CancellationToken cancellationToken)
    {
        try
        {
            await ((IDurableStateMachine)machine).FlushAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception error) when (!IsStop(error, cancellationToken))
        {
            LogFlushFailed(applied, error.Message);
            throw;
        }
    }

    /// <summary>The captured state, or <c>null</c> after a failure, which is reported.</summary>
    public async ValueTask<IStateMachineSnapshot?> TryCaptureAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await machine.CaptureAsync(cancellationToken).ConfigureAwait(false)
                ?? throw new InvalidOperationException($"{nameof(IAsyncStateMachine.CaptureAsync)} returned null.");
        }
        catch (Exception error) when (!IsStop(error, cancellationToken))
        {
            onSnapshotAbandoned(error);
            return null;
        }
    }

    public async ValueTask RestoreAsync(SnapshotMetadata snapshot, CancellationToken cancellationToken)
    {
        try
        {
            // A durable state would outlive the node's stop, so its checksum cannot wait until the state machine has read the content.
            if (IsDurable)
            {
                Verify(snapshot, cancellationToken);
            }

            using Stream content = storage.OpenSnapshot(snapshot);
            using var input = new SnapshotInput(content);
            input.ReadVersion(snapshot);
            AppliedPosition position = PositionCodec.Encode(snapshot.Id, storage.StorageId);
            await machine.RestoreAsync(input, position, cancellationToken).ConfigureAwait(false);
            input.ReadRest();
        }
        catch (Exception error) when (StateMachineHost.IsOutOfMemory(error))
        {
            StateMachineHost.LogOutOfMemory(_logger, snapshot.Id.Index);
            throw;
        }
        catch (Exception error) when (!IsStop(error, cancellationToken))
        {
            StateMachineHost.LogRestoreFailed(_logger, snapshot.Id.Index, snapshot.Id.Term, snapshot.Size, error.Message);
            throw;
        }
    }

    private static bool IsStop(Exception error, CancellationToken stop) =>
        error is OperationCanceledException && stop.IsCancellationRequested;

    private void Verify(SnapshotMetadata snapshot, CancellationToken cancellationToken)
    {
        using Stream content = storage.OpenSnapshot(snapshot);
        byte[] buffer = new byte[64 << 10];
        while (content.Read(buffer) > 0)
        {
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "The state machine resumes after index {Index}")]
    private partial void LogOpened(ulong index);

    [LoggerMessage(
        Level = LogLevel.Critical,
        Message = "The state machine failed on the entries from index {First} to {Last} ({Reason}). The node stops, and applies them again"
            + " at its next start. If a command is the cause, fix the state machine in the same way on all nodes"
    )]
    private partial void LogBatchFailed(ulong first, ulong last, string reason);

    [LoggerMessage(
        Level = LogLevel.Critical,
        Message = "The state machine could not flush its state at index {Index} ({Reason}). The node stops, and keeps its log. Check the"
            + " disk before you restart the node"
    )]
    private partial void LogFlushFailed(ulong index, string reason);
}
