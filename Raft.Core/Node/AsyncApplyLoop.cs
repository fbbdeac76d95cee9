using System.Runtime.InteropServices;
using Raft.Core.Log;
using Raft.Core.Node.Scheduling;
using Raft.Core.Node.Snapshots;
using Raft.Core.StateMachine;
using Raft.Core.Storage;

namespace Raft.Core.Node;

/// <summary>
/// The apply loop of an <see cref="IAsyncStateMachine"/>. The entries that were committed during one call form the next batch.
/// </summary>
/// <remarks>
/// A durable state machine may start ahead of the stored commit index. The loop starts at the stored snapshot like any other, and skips
/// the entries that the state machine already holds as the core hands them over.
/// </remarks>
internal sealed class AsyncApplyLoop(
    NodeScheduler scheduler,
    AsyncStateMachineHost stateMachine,
    IRaftStorage storage,
    PendingProposals proposals,
    CompactionPlanner planner,
    SnapshotSaver saver,
    NodeMetrics metrics,
    Action onProgress
) : ApplyLoop(scheduler, storage, proposals, planner)
{
    private const int MaxBatchEntries = 1024;

    private readonly List<Entry> _readBuffer = [];
    private readonly List<Entry> _gathered = [];
    private long _gatheredBytes;
    private LogId _resumeAfter;
    private LogId _openedAt;
    private volatile bool _isOpen;
    private bool _isCopyRedundant;
    private bool _isExportWanted;
    private volatile bool _defersCheckpoints;

    public override bool CanSave => true;

    /// <summary>Postpones the checkpoints that no caller has asked for, because a checkpoint deletes the export.</summary>
    public bool DefersCheckpoints
    {
        get => _defersCheckpoints;
        set => _defersCheckpoints = value;
    }

    /// <summary>The last entry that the state machine held at the start; <c>default</c> until it is open. Thread-safe.</summary>
    public LogId OpenedAt => _isOpen ? _openedAt : default;

    private ulong Next => Applied + (ulong)_gathered.Count + 1;

    /// <summary>Requests one full snapshot of a durable state machine.</summary>
    public void RequestExport()
    {
        Volatile.Write(ref _isExportWanted, true);
        LookForSnapshot();
    }

    public override async Task RunAsync(CancellationToken cancellationToken)
    {
        IsBusy = true;
        await ResumeAsync(cancellationToken).ConfigureAwait(false);
        await EndBatchAsync(cancellationToken).ConfigureAwait(false);
        IsBusy = false;
        await Batches.RunAwaitingAsync(batch => ProcessAsync(batch, cancellationToken), cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask ResumeAsync(CancellationToken cancellationToken)
    {
        _resumeAfter = await stateMachine.OpenAsync(Recovered, cancellationToken).ConfigureAwait(false);
        (_openedAt, _isOpen) = (_resumeAfter, true);
        if (_resumeAfter.Index >= (Recovered.Snapshot?.Id.Index ?? 0))
        {
            await CheckLoadedAsync(_resumeAfter.Index, cancellationToken).ConfigureAwait(false);
        }

        if (Recovered.Snapshot is not { } snapshot)
        {
            return;
        }

        if (_resumeAfter.Index < snapshot.Id.Index)
        {
            await RestoreAsync(snapshot, cancellationToken).ConfigureAwait(false);
            return;
        }

        ResumeCheck.RequireSameEntry(_resumeAfter, snapshot.Id);
        _isCopyRedundant = snapshot.Size > 0 && !CheckpointSnapshot.Is(snapshot);
        OnRestored(snapshot);
    }

    private async ValueTask ProcessAsync(Batch batch, CancellationToken cancellationToken)
    {
        IsBusy = true;
        if (batch.Snapshot is { } snapshot)
        {
            await ApplyGatheredAsync(cancellationToken).ConfigureAwait(false);
            await RestoreAsync(snapshot, cancellationToken).ConfigureAwait(false);
        }
        else if (batch.Entries.IsEmpty)
        {
            while (Next <= batch.UpTo && !IsLogReplaced && TryRead(Next, batch.UpTo, _readBuffer))
            {
                await GatherAsync(_readBuffer.ToArray(), cancellationToken).ConfigureAwait(false);
            }
        }
        else if (!IsLogReplaced || batch.Entries.Span[0].Index == Next)
        {
            await GatherAsync(batch.Entries, cancellationToken).ConfigureAwait(false);
        }

        if (batch.Inspect is { } inspect)
        {
            await EndBatchAsync(cancellationToken).ConfigureAwait(false);
            await inspect(Applied == batch.UpTo && Applied >= _resumeAfter.Index && !IsWitness, cancellationToken).ConfigureAwait(false);
            EndStep();
        }

        if (Batches.Count == 0)
        {
            await EndBatchAsync(cancellationToken).ConfigureAwait(false);
            IsBusy = false;
        }
    }

    private async ValueTask GatherAsync(ReadOnlyMemory<Entry> entries, CancellationToken cancellationToken)
    {
        for (int i = 0; i < entries.Length; i++)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Entry entry = entries.Span[i];
            RaftInvariantException.Require(entry.Index == Next, "entries are applied one after the other");
            if (entry.Index <= _resumeAfter.Index || IsWitness || entry.Type == EntryType.Withheld)
            {
                await ApplyGatheredAsync(cancellationToken).ConfigureAwait(false);
                ResumeCheck.RequireSameEntry(_resumeAfter, entry.Id);
                OnApplied(entry, reply: default);
                continue;
            }

            _gathered.Add(entry);
            _gatheredBytes += entry.Size;
            if (
                _gathered.Count >= MaxBatchEntries
                || _gatheredBytes >= MaxBatchBytes
                || ChangesVersion(entry)
                || Rules?.SplitsBatches == true
                || Guard?.Replay.IsDue(entry.Index) == true
            )
            {
                await EndBatchAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private async ValueTask EndBatchAsync(CancellationToken cancellationToken)
    {
        await ApplyGatheredAsync(cancellationToken).ConfigureAwait(false);
        onProgress();
        cancellationToken.ThrowIfCancellationRequested();
        Guard?.EndBatch(State.Id, cancellationToken);

        // While entries are skipped, the state is newer than the index that a snapshot would carry.
        if (Applied >= _resumeAfter.Index && !saver.IsBusy && !IsLogReplaced)
        {
            await SaveSnapshotIfDueAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private async ValueTask ApplyGatheredAsync(CancellationToken cancellationToken)
    {
        if (_gathered.Count == 0)
        {
            return;
        }

        long startedAt = metrics.ApplyStart();
        CommandBatch batch = stateMachine.CreateBatch(CollectionsMarshal.AsSpan(_gathered));
        await stateMachine.ApplyAsync(batch, _gathered[0].Index, _gathered[^1].Index, cancellationToken).ConfigureAwait(false);
        await (Rules?.CheckAsync(_gathered, cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
        for (int i = 0; i < _gathered.Count; i++)
        {
            OnApplied(_gathered[i], batch.GetReply(i));
        }

        _gathered.Clear();
        _gatheredBytes = 0;
        metrics.OnBatchApplied(startedAt);
        await CompareReplayAsync(cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask RestoreAsync(SnapshotMetadata snapshot, CancellationToken cancellationToken)
    {
        if (IsObsolete(snapshot))
        {
            return;
        }

        try
        {
            if (snapshot.Size > 0)
            {
                UseVersionOf(snapshot.Configuration);
                await stateMachine.RestoreAsync(snapshot, cancellationToken).ConfigureAwait(false);
                await CheckLoadedAsync(snapshot.Id.Index, cancellationToken).ConfigureAwait(false);
                Guard?.OnRestored(snapshot);
            }
        }
        catch (FileNotFoundException) when (IsObsolete(snapshot))
        {
            return;
        }

        _resumeAfter = default;
        _isCopyRedundant = stateMachine.IsDurable && snapshot.Size > 0;
        OnRestored(snapshot);
        await CompareReplayAsync(cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask SaveSnapshotIfDueAsync(CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _isExportWanted, false))
        {
            await SaveStateAsync(cancellationToken).ConfigureAwait(false);
            return;
        }

        // A checkpoint replaces a full snapshot at once: that frees its disk space, and the next start does not have to verify it.
        if (!(_isCopyRedundant || IsSnapshotDue()) || (DefersCheckpoints && !IsSnapshotWanted))
        {
            return;
        }

        _isCopyRedundant = false;
        OnSnapshotBegins();
        if (stateMachine.IsDurable && !IsWitness)
        {
            await stateMachine.FlushAsync(Applied, cancellationToken).ConfigureAwait(false);
            EndStep();
            cancellationToken.ThrowIfCancellationRequested();
            saver.BeginCheckpoint(State, cancellationToken);
        }
        else
        {
            await SaveStateAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private async ValueTask SaveStateAsync(CancellationToken cancellationToken)
    {
        if (IsWitness)
        {
            saver.Begin(State, captured: null, cancellationToken);
        }
        else if (await stateMachine.TryCaptureAsync(cancellationToken).ConfigureAwait(false) is { } captured)
        {
            saver.Begin(State, captured, cancellationToken);
        }

        EndStep();
    }
}
