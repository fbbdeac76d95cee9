using System.Runtime.InteropServices;
using Raft.Core.Log;
using Raft.Core.Node.Scheduling;
using Raft.Core.Node.Snapshots;
using Raft.Core.StateMachine;
using Raft.Core.Storage;

namespace Raft.Core.Node;

/// <summary>
/// Feeds committed entries to the state machine, in order, apart from the node's loop, so that a slow state machine delays no heartbeat; restores it from
/// snapshots, and captures it for new ones. The number of batches that wait here is bounded; the rest stays where the log has it.
/// </summary>
internal sealed class ApplyLoop
{
    private const int MaxBatches = 16;
    private const int MaxBatchBytes = 1 << 20;

    private readonly StateMachineHost _stateMachine;
    private readonly IRaftStorage _storage;
    private readonly PendingProposals _proposals;
    private readonly SnapshotPolicy _policy;
    private readonly SnapshotSaver _saver;
    private readonly NodeMetrics _metrics;
    private readonly Action _onProgress;
    private readonly WorkQueue<Batch> _batches;
    private readonly List<Entry> _readBuffer = [];
    private readonly SnapshotMetadata? _recovered;
    private AppliedState _state = AppliedState.Nothing;
    private bool _isWitness;
    private ulong _applied;
    private ulong _replacedUpTo;
    private ulong _snapshotAt;
    private long _bytesSince;
    private volatile bool _isBusy;
    private volatile bool _isSnapshotWanted;
    private volatile bool _isSnapshotLost;
    private long _steps;

    public ApplyLoop(
        NodeScheduler scheduler,
        StateMachineHost stateMachine,
        IRaftStorage storage,
        PendingProposals proposals,
        SnapshotPolicy policy,
        SnapshotSaver saver,
        NodeMetrics metrics,
        Action onProgress)
    {
        _batches = new WorkQueue<Batch>(scheduler, NodeWork.Apply);
        _stateMachine = stateMachine;
        _storage = storage;
        _proposals = proposals;
        _policy = policy;
        _saver = saver;
        _metrics = metrics;
        _onProgress = onProgress;
        _recovered = storage.Recovered.Snapshot;
        Handed = _recovered?.Id.Index ?? 0;
    }

    /// <inheritdoc cref="StateMachineHost.CanSave"/>
    public bool CanSave => _stateMachine.CanSave;

    /// <summary>Highest index applied.</summary>
    public ulong Applied => Volatile.Read(ref _applied);

    /// <summary>True while the state machine works, or what it needs is read.</summary>
    public bool IsBusy => _isBusy;

    /// <summary>Grows each time the state machine comes back: from a command, and from the restoring or capturing of a snapshot.</summary>
    public long Steps => Volatile.Read(ref _steps);

    /// <summary>Highest index handed over. Used by the node's loop only.</summary>
    public ulong Handed { get; private set; }

    private bool IsLogReplaced => _applied < Volatile.Read(ref _replacedUpTo);

    /// <summary>
    /// Announces that a leader's snapshot replaces the log, before the storage drops the entries and the older snapshot. Queued work that
    /// needs them is then skipped, because the new snapshot includes it.
    /// </summary>
    public void OnLogReplaced(ulong snapshotIndex) => Volatile.Write(ref _replacedUpTo, snapshotIndex);

    /// <summary>Hands over entries that follow <see cref="Handed"/>. Returns false when too many wait already.</summary>
    public bool TryHand(ReadOnlyMemory<Entry> entries)
        => TryHand(new Batch(entries, entries.Span[^1].Index, null), entries.Span[^1].Index);

    /// <summary>Hands over the entries that follow <see cref="Handed"/> up to <paramref name="upTo"/>, to be read from the storage.</summary>
    public bool TryHand(ulong upTo) => TryHand(new Batch(default, upTo, null), upTo);

    /// <summary>Hands over a snapshot that takes the place of whatever was applied.</summary>
    public bool TryHand(SnapshotMetadata snapshot) => TryHand(new Batch(default, snapshot.Id.Index, snapshot), snapshot.Id.Index);

    /// <summary>Whether the next snapshot is due whatever the policy says. <see cref="LookForSnapshot"/> has it taken at once.</summary>
    public bool IsSnapshotWanted
    {
        set => _isSnapshotWanted = value;
    }

    /// <summary>A state that was captured could not be saved: the same one may be captured again.</summary>
    public void OnSnapshotLost() => _isSnapshotLost = true;

    /// <summary>A snapshot that was being written is done: another may have become due meanwhile. When the queue is full, what is in it will do.</summary>
    public void LookForSnapshot() => TryHand(Handed);

    public Task RunAsync(CancellationToken cancellationToken)
    {
        if (_recovered is not null)
        {
            _isBusy = true;
            Restore(_recovered);
            _isBusy = false;
            _onProgress();
        }

        return _batches.RunAsync(batch => Process(batch, cancellationToken), cancellationToken);
    }

    private void Process(in Batch batch, CancellationToken cancellationToken)
    {
        _isBusy = true;
        long startedAt = _metrics.ApplyStart();
        if (batch.Snapshot is { } snapshot)
        {
            Restore(snapshot);
        }
        else if (batch.Entries.IsEmpty)
        {
            ApplyStored(batch.UpTo, cancellationToken);
        }
        else if (!IsLogReplaced || batch.Entries.Span[0].Index == _applied + 1)
        {
            Apply(batch.Entries.Span, cancellationToken);
        }

        _metrics.OnBatchApplied(startedAt);
        _onProgress();
        SaveSnapshotIfDue(cancellationToken);
        _isBusy = false;
    }

    private bool TryHand(Batch batch, ulong upTo)
    {
        if (_batches.Count >= MaxBatches)
        {
            return false;
        }

        _batches.Add(batch);
        Handed = upTo;
        return true;
    }

    private void ApplyStored(ulong upTo, CancellationToken cancellationToken)
    {
        while (_applied < upTo && !IsLogReplaced)
        {
            _readBuffer.Clear();
            try
            {
                _storage.Read(_applied + 1, upTo, MaxBatchBytes, _readBuffer);
            }
            catch (Exception) when (IsLogReplaced)
            {
                return;
            }

            Apply(CollectionsMarshal.AsSpan(_readBuffer), cancellationToken);
        }
    }

    private void Apply(ReadOnlySpan<Entry> entries, CancellationToken cancellationToken)
    {
        foreach (ref readonly Entry entry in entries)
        {
            cancellationToken.ThrowIfCancellationRequested();
            RaftInvariantException.Require(entry.Index == _applied + 1, "entries are applied one after the other");
            ReadOnlyMemory<byte> reply = entry.Type == EntryType.Command ? _stateMachine.Apply(entry) : default;
            _isWitness |= entry.Type == EntryType.Withheld;
            _state = _state.After(entry);
            _bytesSince += entry.Size;
            Volatile.Write(ref _applied, entry.Index);
            EndStep();
            _proposals.OnApplied(entry.Id, reply);
        }
    }

    private void Restore(SnapshotMetadata snapshot)
    {
        if (IsObsolete(snapshot))
        {
            return;
        }

        try
        {
            if (snapshot.Size > 0)
            {
                _stateMachine.Restore(snapshot);
            }
        }
        catch (FileNotFoundException) when (IsObsolete(snapshot))
        {
            return;
        }

        _isWitness = snapshot.Size == 0;
        _state = AppliedState.Of(snapshot);
        _snapshotAt = snapshot.Id.Index;
        _bytesSince = 0;
        _proposals.Abandon(
            after: 0,
            upTo: snapshot.Id.Index,
            leadingTerm: 0,
            "The leader's snapshot took the place of the command's entry; it may or may not have been carried out.");
        Volatile.Write(ref _applied, snapshot.Id.Index);
        EndStep();
    }

    private bool IsObsolete(SnapshotMetadata snapshot) => snapshot.Id.Index < Volatile.Read(ref _replacedUpTo);

    private void SaveSnapshotIfDue(CancellationToken cancellationToken)
    {
        bool isWanted = _isSnapshotWanted;
        bool isDue = isWanted || _applied - _snapshotAt >= _policy.Entries || _bytesSince >= _policy.Bytes;
        bool isNew = _applied != _snapshotAt || (isWanted && _isSnapshotLost);
        if (!isDue || !isNew || _saver.IsBusy || IsLogReplaced)
        {
            return;
        }

        _isSnapshotLost = false;

        if (_isWitness)
        {
            _saver.Begin(_state, captured: null, cancellationToken);
        }
        else if (_stateMachine.TryCapture(out IStateMachineSnapshot? captured))
        {
            _saver.Begin(_state, captured, cancellationToken);
        }

        _snapshotAt = _applied;
        _bytesSince = 0;
        EndStep();
    }

    private void EndStep() => Volatile.Write(ref _steps, _steps + 1);

    private readonly record struct Batch(ReadOnlyMemory<Entry> Entries, ulong UpTo, SnapshotMetadata? Snapshot);
}
