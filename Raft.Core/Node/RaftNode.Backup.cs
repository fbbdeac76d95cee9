using Raft.Core.Node.Recovery;
using Raft.Core.Storage;

namespace Raft.Core.Node;

// Snapshots that somebody asks for, and backups made of them.
public sealed partial class RaftNode
{
    private readonly List<(ulong Index, TaskCompletionSource<SnapshotMetadata> Taken)> _snapshotCalls = [];

    /// <summary>
    /// Takes a snapshot of everything that this node's state machine has applied, regardless of <see cref="RaftNodeOptions.Snapshots"/>,
    /// unless such a snapshot already exists. The log is then compacted as usual. Cancellation ends the wait. An
    /// <see cref="StateMachine.IDurableStateMachine"/> is flushed instead, and its snapshot holds no state.
    /// </summary>
    /// <exception cref="NotSupportedException">The state machine does not support snapshots.</exception>
    /// <exception cref="RaftStoppedException">The node has stopped.</exception>
    /// <exception cref="Exception">Any exception that the state machine or the storage threw.</exception>
    public async Task<SnapshotMetadata> TakeSnapshotAsync(CancellationToken cancellationToken = default)
    {
        RequireStarted();
        if (!_apply.CanSave)
        {
            throw new NotSupportedException($"The state machine can't be saved: make it an {nameof(StateMachine.ISnapshotStateMachine)}.");
        }

        var taken = new TaskCompletionSource<SnapshotMetadata>(Scheduler.CompletionOptions);
        ulong index = _apply.Applied;
        _mailbox.PostNotice(() => TakeSnapshot(index, taken));
        await Task.WhenAny(taken.Task, _completion.Task).WaitAsync(cancellationToken).ConfigureAwait(false);
        return taken.Task.IsCompleted ? await taken.Task.ConfigureAwait(false) : throw new RaftStoppedException(StopReason);
    }

    /// <summary>
    /// Writes everything that this node's state machine has applied to one backup file, from which <see cref="ClusterBackup"/> can restore
    /// a cluster. It need not run on the leader. Call <see cref="ReadBarrierAsync"/> first to include all acknowledged writes.
    /// </summary>
    /// <param name="destination">Receives the backup sequentially, and is left open.</param>
    /// <param name="cancellationToken">Cancels the backup. The partial output is unusable.</param>
    /// <returns>The metadata of the snapshot in the backup.</returns>
    /// <exception cref="NotLeaderException">This replica has diverged (<see cref="RaftStatus.IsStateDiverged"/>).</exception>
    /// <inheritdoc cref="TakeSnapshotAsync"/>
    public async Task<SnapshotMetadata> BackupAsync(Stream destination, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(destination);
        (SnapshotMetadata snapshot, Stream content) = await OpenBackupAsync(cancellationToken).ConfigureAwait(false);
        await using (content.ConfigureAwait(false))
        {
            await ClusterBackup.WriteAsync(snapshot, Status.Term, content, destination, cancellationToken).ConfigureAwait(false);
            return snapshot;
        }
    }

    /// <summary>Opens a full snapshot of all that the state machine has applied. The caller disposes the content.</summary>
    internal async Task<(SnapshotMetadata Snapshot, Stream Content)> OpenBackupAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            SnapshotMetadata snapshot = await TakeSnapshotAsync(cancellationToken).ConfigureAwait(false);
            if (_view.IsStateDiverged)
            {
                throw RefuseAsDiverged();
            }

            if (snapshot.Size == 0)
            {
                throw new NotSupportedException($"Node {Id} is a witness, which has no state: ask another member.");
            }

            try
            {
                return CheckpointSnapshot.Is(snapshot)
                    ? await OpenExportAsync(snapshot.Id.Index, cancellationToken).ConfigureAwait(false)
                    : (snapshot, _storage.OpenSnapshot(snapshot));
            }
            catch (FileNotFoundException)
            {
                // A newer one has taken its place before it was opened.
            }
        }
    }

    private void TakeSnapshot(ulong index, TaskCompletionSource<SnapshotMetadata> taken)
    {
        if (_core.Snapshot is { } newest && newest.Id.Index >= index)
        {
            taken.TrySetResult(newest);
            return;
        }

        _snapshotCalls.Add((index, taken));
        _apply.IsSnapshotWanted = true;
        _apply.LookForSnapshot();
    }

    private void EndSnapshotCalls(SnapshotMetadata snapshot)
    {
        _snapshotCalls.RemoveAll(call => call.Index <= snapshot.Id.Index && call.Taken.TrySetResult(snapshot));
        _apply.IsSnapshotWanted = _snapshotCalls.Count > 0;
    }

    private void FailSnapshotCalls(Exception error)
    {
        _snapshotCalls.ForEach(call => call.Taken.TrySetException(error));
        _snapshotCalls.Clear();
        _apply.IsSnapshotWanted = false;
    }
}
