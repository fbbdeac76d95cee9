using Raft.Core.Log;
using Raft.Core.Replication;
using Raft.Core.Storage;

namespace Raft.Core.Consensus;

// The log of a durable state machine is compacted behind checkpoints, which hold no state. A follower gets an export instead: a full
// snapshot that is written on demand. No write names it, so the storage deletes it at the next checkpoint or start.
public sealed partial class RaftCore
{
    private SnapshotMetadata? _export;
    private bool _isExportNeeded;

    /// <summary>The newest export, if the log continues from it. The storage may have deleted it.</summary>
    internal SnapshotMetadata? Export => _export?.Id.Index >= _log.Snapshot?.Id.Index ? _export : null;

    /// <summary>True while a responsive follower receives the export, and the log may still be retained for that follower.</summary>
    internal bool IsSendingExport
    {
        get
        {
            if (Export is not { } export || _log.CommitIndex - export.Id.Index >= _options.MaxTrailingEntries)
            {
                return false;
            }

            for (int i = 0; i < _progress.Count; i++)
            {
                Progress progress = _progress.GetValueAtIndex(i);
                if (progress.InSight && progress.Transfer?.Snapshot == export)
                {
                    return true;
                }
            }

            return false;
        }
    }

    /// <summary>Whether a follower has waited for an export since the last call.</summary>
    internal bool TakeExportRequest()
    {
        bool isNeeded = _isExportNeeded;
        _isExportNeeded = false;
        return isNeeded;
    }

    /// <summary>
    /// The state machine applied this entry before a restart, so it is committed. A leader whose followers all wait for an export would
    /// never learn that from them, and cannot export a state that is ahead of its commit index.
    /// </summary>
    internal void OnAppliedEarlier(LogId entry)
    {
        if (entry.Index > _log.CommitIndex && _log.Matches(entry))
        {
            CommitTo(entry.Index);
        }
    }

    /// <summary>The driver has sealed an export of what it has applied.</summary>
    internal void OnExportSaved(SnapshotMetadata export) => _export = export;

    /// <summary>The storage does not have this snapshot any more.</summary>
    internal void OnExportGone(SnapshotMetadata snapshot) => _export = _export == snapshot ? null : _export;
}
