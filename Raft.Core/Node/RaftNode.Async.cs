using Microsoft.Extensions.Logging;
using Raft.Core.Log;
using Raft.Core.Node.Scheduling;
using Raft.Core.Node.Snapshots;
using Raft.Core.StateMachine;
using Raft.Core.Storage;
using Raft.Core.Transport;

namespace Raft.Core.Node;

// A node with an asynchronous or durable state machine.
public sealed partial class RaftNode
{
    /// <summary><c>null</c> unless the state machine is durable.</summary>
    private readonly SnapshotExports? _exports;

    /// <summary>
    /// Creates a node with an asynchronous state machine. The node does nothing until <see cref="Start"/>. It does not own the storage, the
    /// transport or the state machine: dispose them after the node.
    /// </summary>
    /// <param name="options">The node's identity and timing.</param>
    /// <param name="storage">Opened, and not in use elsewhere.</param>
    /// <param name="transport">Not started.</param>
    /// <param name="stateMachine">
    /// Empty, or an <see cref="IDurableStateMachine"/> whose state was written with this storage. With any other state, the node stops
    /// after its start, and <see cref="Completion"/> has the reason.
    /// </param>
    /// <param name="time">The source of ticks and of real time; <see cref="BootTimeProvider"/> by default.</param>
    /// <param name="logger">Logs elections and failures.</param>
    /// <exception cref="System.ComponentModel.DataAnnotations.ValidationException">An option is out of its bounds.</exception>
    /// <exception cref="InvalidOperationException">The state machine is older than the version that the log has activated.</exception>
    public RaftNode(
        RaftNodeOptions options,
        IRaftStorage storage,
        IRaftTransport transport,
        IAsyncStateMachine stateMachine,
        TimeProvider? time = null,
        ILogger<RaftNode>? logger = null
    )
        : this(options, storage, transport, stateMachine, time, logger, NodeScheduler.Default) { }

    internal RaftNode(
        RaftNodeOptions options,
        IRaftStorage storage,
        IRaftTransport transport,
        IAsyncStateMachine stateMachine,
        TimeProvider? time,
        ILogger<RaftNode>? logger,
        NodeScheduler scheduler
    )
        : this(options, storage, transport, stateMachine, time, logger, scheduler, node => node.CreateApplyLoop(stateMachine))
    {
        _exports = stateMachine is IDurableStateMachine ? new SnapshotExports(_core, (AsyncApplyLoop)_apply) : null;
    }

    private AsyncApplyLoop CreateApplyLoop(IAsyncStateMachine stateMachine)
    {
        var host = new AsyncStateMachineHost(stateMachine, _storage, PostSnapshotAbandoned, _logger);
        return new AsyncApplyLoop(Scheduler, host, _storage, _proposals, _compaction, _snapshotSaver, _metrics, _mailbox.Wake);
    }

    /// <summary>Opens a full snapshot of a durable state machine, at the index or later.</summary>
    /// <exception cref="FileNotFoundException">A checkpoint has deleted it. Another call gets a new one.</exception>
    private async Task<(SnapshotMetadata Export, Stream Content)> OpenExportAsync(ulong index, CancellationToken cancellationToken)
    {
        SnapshotExports exports = _exports ?? throw new RaftStoppedException(StopReason);
        var exported = new TaskCompletionSource<SnapshotMetadata>(Scheduler.CompletionOptions);
        SnapshotMetadata? export = null;
        _mailbox.PostNotice(() => exports.AddBackup(index, exported));
        try
        {
            await Task.WhenAny(exported.Task, _completion.Task).WaitAsync(cancellationToken).ConfigureAwait(false);
            export = exported.Task.IsCompleted ? await exported.Task.ConfigureAwait(false) : throw new RaftStoppedException(StopReason);
            return (export, _storage.OpenSnapshot(export));
        }
        catch (FileNotFoundException missing) when (export is null)
        {
            // The state machine threw it, so another attempt would fail in the same way.
            throw new IOException(missing.Message, missing);
        }
        catch (FileNotFoundException)
        {
            _mailbox.PostNotice(() => _core.OnExportGone(export!));
            throw;
        }
        finally
        {
            _mailbox.PostNotice(() => exports.ReleaseBackup(exported));
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "State at {Id} exported for a follower or a backup, {Size} bytes")]
    private partial void LogSnapshotExported(LogId id, long size);
}
