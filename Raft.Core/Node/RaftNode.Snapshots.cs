using Microsoft.Extensions.Logging;
using Raft.Core.Log;
using Raft.Core.Node.Events;
using Raft.Core.Node.Snapshots;
using Raft.Core.StateMachine;
using Raft.Core.Storage;

namespace Raft.Core.Node;

// Snapshots: what the core asks for is done by loops of their own, which report back through the mailbox.
public sealed partial class RaftNode
{
    private readonly CompactionPlanner _compaction;
    private readonly SnapshotSaver _snapshotSaver;
    private readonly SnapshotSender _snapshotSender;
    private readonly SnapshotReceiver _snapshotReceiver;
    private SnapshotMetadata? _restore;
    private int _snapshotFailures;
    private Exception? _snapshotFailure;

    private SyncApplyLoop CreateApplyLoop(IStateMachine stateMachine)
    {
        var host = new StateMachineHost(stateMachine, _storage, PostSnapshotAbandoned, _logger);
        return new SyncApplyLoop(Scheduler, host, _storage, _proposals, _compaction, _snapshotSaver, _metrics, _mailbox.Wake);
    }

    private SnapshotSaver CreateSaver() => new(
        Scheduler,
        _storage,
        snapshot =>
        {
            // The apply loop may begin the next snapshot before the node's loop has the notice.
            _compaction.NoteSize(snapshot);
            _mailbox.PostNotice(() => OnSnapshotSaved(snapshot));
        },
        PostSnapshotAbandoned,
        LogSnapshotNotReleased);

    private void PostSnapshotAbandoned(Exception error) => _mailbox.PostNotice(() => OnSnapshotAbandoned(error));

    private SnapshotSender CreateSender() => new(
        Scheduler,
        _storage,
        message => _mailbox.PostNotice(() => Send(message)),
        chunk => _mailbox.PostNotice(() => _core.OnChunkGone(chunk)));

    private SnapshotReceiver CreateReceiver() => new(
        Scheduler,
        _storage,
        (snapshot, upTo) => _mailbox.PostNotice(() => _core.OnChunkWritten(snapshot, upTo)),
        snapshot => _mailbox.PostNotice(() => OnSnapshotStaged(snapshot)),
        OnStagingFailed);

    private void OnSnapshotStaged(SnapshotMetadata snapshot)
    {
        _core.OnSnapshotStaged(snapshot);
        if (_core.LogBase.Index > _apply.Handed)
        {
            _apply.OnLogReplaced(_core.LogBase.Index);
        }
    }

    private void OnSnapshotSaved(SnapshotMetadata snapshot)
    {
        (_snapshotFailures, _snapshotFailure) = (0, null);
        if (_exports?.TryTake(snapshot) == true)
        {
            LogSnapshotExported(snapshot.Id, snapshot.Size);
            PublishView();
            return;
        }

        _core.OnSnapshotSaved(snapshot, _compaction.LimitsFor(snapshot, _core.LogBase.Index));

        // A caller may read the status as soon as its call ends.
        PublishView();
        EndSnapshotCalls(snapshot);
        _apply.LookForSnapshot();
        LogSnapshotTaken(snapshot.Id, snapshot.Size);
        Tell(new SnapshotTaken(snapshot));
    }

    private void OnSnapshotAbandoned(Exception error)
    {
        if (error is OutOfMemoryException and not InsufficientMemoryException)
        {
            error = new InsufficientMemoryException(
                "The node ran out of memory while it took a snapshot. Raise its memory limit to three times what its state takes"
                    + " plus 200 MiB.", error);
        }

        (_snapshotFailures, _snapshotFailure) = (_snapshotFailures + 1, error);
        LogSnapshotAbandoned(error, _snapshotFailures, _core.LogBase.Index);
        _apply.OnSnapshotLost();
        PublishView();
        FailSnapshotCalls(error);
        _exports?.OnFailed(error, retryAt: _ticksSeen + ForwardTicks);
        _apply.LookForSnapshot();
    }

    private void OnStagingFailed(SnapshotMetadata snapshot, Exception error)
    {
        LogStagingFailed(snapshot.Id, error);
        _mailbox.PostNotice(() => _core.OnStagingFailed(snapshot));
    }

    private void TakeNotices()
    {
        while (_mailbox.TryTakeNotice(out Action? notice))
        {
            notice();
        }
    }

    private void CarrySnapshots()
    {
        for (int i = 0; i < _ready.ChunksToSend.Count; i++)
        {
            _snapshotSender.Add(_ready.ChunksToSend[i]);
        }

        for (int i = 0; i < _ready.ChunksReceived.Count; i++)
        {
            _snapshotReceiver.Add(_ready.ChunksReceived[i]);
        }

        if (_ready.Restore is { } snapshot)
        {
            _restore = snapshot;
            PublishView();
            EndSnapshotCalls(snapshot);
            LogSnapshotInstalled(snapshot.Id, snapshot.Size);
            Tell(new SnapshotInstalled(snapshot));
        }
    }

    /// <summary>A snapshot that replaced the log goes to the state machine before what follows it.</summary>
    private bool HandRestore()
    {
        if (_restore is { } snapshot && _apply.TryHand(snapshot))
        {
            _restore = null;
        }

        return _restore is null;
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "Snapshot at {Id} taken, {Size} bytes")]
    private partial void LogSnapshotTaken(LogId id, long size);

    [LoggerMessage(Level = LogLevel.Information, Message = "Snapshot at {Id} of the leader installed, {Size} bytes")]
    private partial void LogSnapshotInstalled(LogId id, long size);

    [LoggerMessage(
        Level = LogLevel.Error,
        Message = "Failed to take a snapshot ({Failures} in a row). The log after index {Base} is retained until one succeeds")]
    private partial void LogSnapshotAbandoned(Exception error, int failures, ulong @base);

    [LoggerMessage(Level = LogLevel.Warning, Message = "Failed to dispose a captured state; the snapshot is not affected")]
    private partial void LogSnapshotNotReleased(Exception error);

    [LoggerMessage(Level = LogLevel.Warning, Message = "The leader's snapshot at {Id} could not be received; requesting it again")]
    private partial void LogStagingFailed(LogId id, Exception error);
}
