using Raft.Core.Consensus;
using Raft.Core.Storage;

namespace Raft.Core.Node.Snapshots;

/// <summary>
/// Has the full state of a durable state machine saved when a follower or a backup needs it, once for all of them, and defers checkpoints
/// while that export is in use. Used by the node's loop only.
/// </summary>
internal sealed class SnapshotExports(RaftCore core, AsyncApplyLoop apply)
{
    private readonly List<(ulong Index, TaskCompletionSource<SnapshotMetadata> Exported)> _backups = [];
    private bool _isExporting;
    private long _retryAt;

    /// <summary>Completes <paramref name="exported"/> with an export at the index or later, and keeps it until the release.</summary>
    public void AddBackup(ulong index, TaskCompletionSource<SnapshotMetadata> exported) => _backups.Add((index, exported));

    public void ReleaseBackup(TaskCompletionSource<SnapshotMetadata> exported) => _backups.RemoveAll(backup => backup.Exported == exported);

    /// <summary>Takes a saved snapshot. Returns false if it is not an export, and so is for the log.</summary>
    public bool TryTake(SnapshotMetadata saved)
    {
        if (CheckpointSnapshot.Is(saved))
        {
            return false;
        }

        _isExporting = false;
        if (saved.Size == 0)
        {
            FailBackups(new NotSupportedException("The node is a witness, which has no state: ask another member."));
            return false;
        }

        core.OnExportSaved(saved);
        apply.LookForSnapshot();
        return true;
    }

    /// <summary>A snapshot could not be saved. Followers get no new attempt before the tick <paramref name="retryAt"/>.</summary>
    public void OnFailed(Exception error, long retryAt)
    {
        (_isExporting, _retryAt) = (false, retryAt);
        FailBackups(error);
    }

    /// <summary>Runs at the end of each turn.</summary>
    public void Update(long tick)
    {
        bool isNeeded = core.TakeExportRequest() && tick >= _retryAt;
        foreach ((ulong index, TaskCompletionSource<SnapshotMetadata> exported) in _backups)
        {
            if (core.Export is { } export && export.Id.Index >= index)
            {
                exported.TrySetResult(export);
            }

            isNeeded |= !exported.Task.IsCompleted;
        }

        if (isNeeded)
        {
            core.OnAppliedEarlier(apply.OpenedAt);
        }

        bool wasDeferring = apply.DefersCheckpoints;
        apply.DefersCheckpoints = isNeeded || _isExporting || _backups.Count > 0 || core.IsSendingExport;
        if (isNeeded && !_isExporting)
        {
            _isExporting = true;
            apply.RequestExport();
        }
        else if (wasDeferring && !apply.DefersCheckpoints)
        {
            apply.LookForSnapshot();
        }
    }

    private void FailBackups(Exception error) => _backups.ForEach(backup => backup.Exported.TrySetException(error));
}
