using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Replication;
using Raft.Core.Storage;

namespace Raft.Core.Consensus;

// Snapshots and log compaction: Raft paper, section 7; thesis, chapter 5.
public sealed partial class RaftCore
{
    private readonly List<OutboundChunk> _chunksToSend = [];
    private readonly List<SnapshotChunk> _chunksReceived = [];
    private IncomingSnapshot? _incoming;
    private SnapshotMetadata? _restore;
    private ulong _restoreWrite;
    private long _chunkBudget = long.MaxValue;

    /// <summary>The newest snapshot of this node's state machine; <c>null</c> when there is none.</summary>
    public SnapshotMetadata? Snapshot => _log.Snapshot;

    /// <summary>The entry before the first one that the log still holds.</summary>
    public LogId LogBase => _log.Base;

    /// <summary>
    /// Reports that the driver has sealed a snapshot of the applied state. The log is compacted up to the snapshot, except for
    /// <see cref="RaftOptions.TrailingEntries"/> and, within <see cref="RaftOptions.MaxTrailingEntries"/>, the entries that responsive
    /// followers still need. A snapshot that is older than the newest one is ignored.
    /// </summary>
    public void OnSnapshotSaved(SnapshotMetadata snapshot) => OnSnapshotSaved(snapshot, byBytes: default);

    /// <summary>
    /// Compacts the log after a snapshot, with byte limits. The driver gives them as indexes, because only it knows the sizes of old
    /// entries.
    /// </summary>
    internal void OnSnapshotSaved(SnapshotMetadata snapshot, (ulong Usual, ulong Forced) byBytes)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        bool releasesCopy = CheckpointSnapshot.Is(snapshot) && snapshot.Id == _log.Snapshot?.Id && snapshot != _log.Snapshot;
        if (!releasesCopy && snapshot.Id.Index <= Math.Max(_log.Base.Index, _log.Snapshot?.Id.Index ?? 0))
        {
            return;
        }

        ulong last = snapshot.Id.Index;
        ulong compactTo = Math.Max(byBytes.Usual, last - Math.Min(last, _options.TrailingEntries));
        foreach (Progress progress in _progress.Values)
        {
            compactTo = progress.InSight ? Math.Min(compactTo, progress.Needs) : compactTo;
        }

        _log.Compact(snapshot, Math.Max(Math.Max(compactTo, byBytes.Forced), last - Math.Min(last, _options.MaxTrailingEntries)));
    }

    /// <summary>Reports that the driver has written a received snapshot up to an offset, so the leader may send more chunks.</summary>
    public void OnChunkWritten(SnapshotMetadata snapshot, long upTo)
    {
        if (_incoming is { } incoming && incoming.Snapshot == snapshot)
        {
            incoming.OnWritten(upTo);
            AnswerChunk(incoming, gap: false);
        }
    }

    /// <summary>
    /// Reports that the driver has sealed a received snapshot. If it is still ahead of the commit index, it replaces the log, and appears
    /// in <see cref="Ready.Restore"/> once that is durable. If the log already contains the snapshot's last entry, the log is kept and
    /// committed up to that entry instead.
    /// </summary>
    public void OnSnapshotStaged(SnapshotMetadata snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        if (_incoming?.Snapshot != snapshot)
        {
            return;
        }

        _incoming = null;
        if (Role == Role.Leader || snapshot.Id.Index <= _log.CommitIndex)
        {
            return;
        }

        // A campaign rests on the log and the configuration that it began with. The snapshot may even take this node's vote away.
        if (Role != Role.Follower)
        {
            BecomeFollower(Term, NodeId.None);
        }

        if (_rules.MayKeepLog(_log, snapshot.Id))
        {
            CommitTo(snapshot.Id.Index);
        }
        else
        {
            _log.Install(snapshot);
            _configurations.Reset(snapshot.Configuration, snapshot.ConfigurationIndex);
            _restore = snapshot;
            IsStateCopied = true;
            _trace?.OnEvent(this, RaftTraceEvent.ApplyConfChange);
        }

        if (!Leader.IsNone)
        {
            AcknowledgeAppend(Leader, snapshot.Id.Index, readContext: 0);
        }
    }

    /// <summary>Reports that a received snapshot is corrupt or could not be written. It is requested again from the beginning.</summary>
    public void OnStagingFailed(SnapshotMetadata snapshot)
    {
        if (_incoming?.Snapshot == snapshot)
        {
            _incoming = null;
            AnswerChunk(new IncomingSnapshot(snapshot), gap: true);
        }
    }

    /// <summary>
    /// Reports that the driver cannot read a chunk because a newer snapshot has replaced its snapshot. The follower is sent the newer one.
    /// </summary>
    public void OnChunkGone(in OutboundChunk chunk)
    {
        OnExportGone(chunk.Snapshot);
        if (_progress.TryGetValue(chunk.To, out Progress? progress) && progress.Transfer?.Snapshot == chunk.Snapshot)
        {
            progress.BecomeProbe();
        }
    }

    /// <summary>
    /// Accepts chunks in order, up to a limit on those that the driver has not written yet. A chunk that leaves a gap is rejected with the
    /// expected offset, as is the rest of a snapshot that another has replaced. An interrupted transfer resumes at its offset, even under
    /// the next leader if that sends the same snapshot.
    /// </summary>
    private void TakeChunk(in Message message)
    {
        SnapshotChunk chunk = message.Chunk!;
        HearOfCommitted(chunk.Snapshot.Id.Index);
        if (chunk.Snapshot.Id.Index <= _log.CommitIndex)
        {
            AcknowledgeAppend(message.From, _log.CommitIndex, readContext: 0);
            return;
        }

        if (_incoming?.Snapshot != chunk.Snapshot)
        {
            _incoming = new IncomingSnapshot(chunk.Snapshot);
        }

        // A piece may overlap what is here: after a repeated transfer the pieces need not begin where they did before.
        long known = _incoming.Taken - chunk.Offset;
        bool hasRoom = _incoming.Taken - _incoming.Written < (long)_options.SnapshotChunkBytes * _options.MaxInflightSnapshotChunks;
        bool bringsNews = hasRoom && known >= 0 && !_incoming.IsComplete && (known < chunk.Data.Length || chunk.Snapshot.Size == 0);
        if (bringsNews)
        {
            _chunksReceived.Add(new SnapshotChunk(chunk.Snapshot, _incoming.Taken, chunk.Data[(int)known..]));
            _incoming.Take(chunk.Data.Length - (int)known);
        }
        else
        {
            AnswerChunk(_incoming, gap: chunk.Offset > _incoming.Taken || !hasRoom);
        }
    }

    private void AnswerChunk(IncomingSnapshot incoming, bool gap)
    {
        if (Leader.IsNone || Leader == Id)
        {
            return;
        }

        SendTermPromise(new Message
        {
            Type = MessageType.SnapshotResponse,
            From = Id,
            To = Leader,
            Term = Term,
            LogIndex = incoming.Snapshot.Id.Index,
            LogTerm = incoming.Snapshot.Id.Term,
            RejectHint = (ulong)(gap ? incoming.Taken : incoming.Written),
            Reject = gap,
        });
    }

    private void HandleSnapshotResponse(in Message message)
    {
        if (!_progress.TryGetValue(message.From, out Progress? progress))
        {
            return;
        }

        progress.OnResponse();
        if (progress.Transfer is { } transfer
            && transfer.Snapshot.Id == new LogId(message.LogTerm, message.LogIndex)
            && message.RejectHint <= (ulong)transfer.Snapshot.Size)
        {
            transfer.OnResponse((long)message.RejectHint, message.Reject);
        }
    }

    private void TickTransfers()
    {
        _chunkBudget = Math.Min(_chunkBudget, 0) + _options.SnapshotBytesPerTick;
        for (int i = 0; i < _progress.Count; i++)
        {
            Progress progress = _progress.GetValueAtIndex(i);
            if (progress.InSight)
            {
                progress.Transfer?.Tick(TransferPatience(_progress.GetKeyAtIndex(i)));
            }
        }
    }

    /// <summary>Sends the newest snapshot to a member that needs compacted entries, once that member responds.</summary>
    private void FeedSnapshot(NodeId peer, Progress progress)
    {
        if (IsStateDiverged)
        {
            return;
        }

        if (progress.State != ProgressState.Snapshot)
        {
            if (!progress.RecentlyActive || !MayBeginSnapshot(progress))
            {
                return;
            }

            RaftInvariantException.Require(_log.Snapshot is not null, "entries are compacted only if a snapshot covers them");
            if (SnapshotFor(progress) is not { } snapshot)
            {
                _isExportNeeded = true;
                return;
            }

            progress.MayGetSnapshot = false;
            progress.BecomeSnapshot(new SnapshotTransfer(snapshot, _options.SnapshotChunkBytes, _options.MaxInflightSnapshotChunks));
        }

        for (SnapshotTransfer transfer = progress.Transfer!; transfer.CanSend && _chunkBudget > 0 && MaySendChunk(peer, transfer);)
        {
            _chunksToSend.Add(new OutboundChunk(Id, peer, Term, transfer.Snapshot, transfer.NextOffset, transfer.NextLength));
            _trace?.OnSend(this, _chunksToSend[^1].ToMessage(default));
            _chunkBudget -= transfer.NextLength;
            transfer.OnSent();
        }
    }

    /// <summary>
    /// The snapshot to send. A witness gets the log position and the configuration, but no content. <c>null</c> while an export is needed.
    /// </summary>
    private SnapshotMetadata? SnapshotFor(Progress progress)
        => progress.IsWitness ? _log.Snapshot! with { Size = 0, Checksum = 0 }
            : CheckpointSnapshot.Is(_log.Snapshot) ? Export
            : _log.Snapshot;

    private void TakeSnapshotWork(Ready ready)
    {
        ready.ChunkSendList.AddRange(_chunksToSend);
        ready.ChunkReceiveList.AddRange(_chunksReceived);
        _chunksToSend.Clear();
        _chunksReceived.Clear();
        if (_restore is not null && _restoreWrite > 0 && _restoreWrite <= _persistedSequence)
        {
            ready.Restore = _restore;
            _restore = null;
            _restoreWrite = 0;
        }
    }

    /// <summary>Rejects malformed chunks from a faulty or malicious peer.</summary>
    private static bool IsPlausible(SnapshotChunk? chunk, ulong term)
        => chunk is { Offset: >= 0, Snapshot: { Size: >= 0, Configuration.IsEmpty: false } snapshot }
            && snapshot.Id is { Index: > 0 and <= MaxIndex, Term: > 0 }
            && snapshot.Id.Term <= term
            && snapshot.ConfigurationIndex <= snapshot.Id.Index
            && chunk.Offset <= snapshot.Size - chunk.Data.Length
            && (chunk.Data.Length > 0 || snapshot.Size == 0);
}
