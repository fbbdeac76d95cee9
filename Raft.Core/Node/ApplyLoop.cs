using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node.Restarts;
using Raft.Core.Node.Rules;
using Raft.Core.Node.Scheduling;
using Raft.Core.Node.Snapshots;
using Raft.Core.StateMachine;
using Raft.Core.Storage;

namespace Raft.Core.Node;

/// <summary>
/// Applies committed entries to the state machine in order, outside the node's loop, so that a slow state machine delays no heartbeat. It
/// also restores and captures snapshots. The number of queued batches is bounded; the remaining entries stay in the log.
/// </summary>
internal abstract class ApplyLoop
{
    protected const int MaxBatchBytes = 1 << 20;

    private const int MaxBatches = 16;

    private readonly IRaftStorage _storage;
    private readonly PendingProposals _proposals;
    private readonly CompactionPlanner _planner;
    private ulong _applied;
    private ulong _replacedUpTo;
    private ulong _snapshotAt;
    private volatile bool _isBusy;
    private volatile bool _isSnapshotWanted;
    private volatile bool _isSnapshotLost;
    private long _steps;
    private int _version = 1;

    protected ApplyLoop(NodeScheduler scheduler, IRaftStorage storage, PendingProposals proposals, CompactionPlanner planner)
    {
        Batches = new WorkQueue<Batch>(scheduler, NodeWork.Apply);
        _storage = storage;
        _proposals = proposals;
        _planner = planner;
        Recovered = storage.Recovered;
        Handed = Recovered.Snapshot?.Id.Index ?? 0;
    }

    /// <param name="isExact">False if the state is not that after the requested entry, but an older or a newer one.</param>
    /// <param name="cancellationToken">Cancelled when the node stops.</param>
    public delegate Task Inspection(bool isExact, CancellationToken cancellationToken);

    /// <inheritdoc cref="StateMachineHost.CanSave"/>
    public abstract bool CanSave { get; }

    /// <summary>Receives the active version. Set it before the loop runs.</summary>
    public IVersionedStateMachine? Versioned { private get; set; }

    /// <summary>Checks and records the state; <c>null</c> on a witness, which has none. Set it before the loop runs.</summary>
    public StateGuard? Guard
    {
        protected get => IsWitness ? null : field;
        set;
    }

    /// <summary>Checks each state in a fault test; <c>null</c> in production. Set it before the loop runs.</summary>
    public RuleCheck? Rules { get; set; }

    /// <summary>Highest index applied.</summary>
    public ulong Applied => Volatile.Read(ref _applied);

    /// <summary>True while the state machine is running, or its input is being read.</summary>
    public bool IsBusy
    {
        get => _isBusy;
        protected set => _isBusy = value;
    }

    /// <summary>Increases each time the state machine returns from a command, a restore or a capture.</summary>
    public long Steps => Volatile.Read(ref _steps);

    /// <summary>The highest index queued for this loop. Used by the node's loop only.</summary>
    public ulong Handed { get; private set; }

    /// <summary>What the storage held when the node was created.</summary>
    protected RecoveredState Recovered { get; }

    protected WorkQueue<Batch> Batches { get; }

    protected AppliedState State { get; private set; } = AppliedState.Nothing;

    protected bool IsWitness { get; private set; }

    protected bool IsLogReplaced => _applied < Volatile.Read(ref _replacedUpTo);

    /// <summary>
    /// Announces that a leader's snapshot replaces the log, before the storage drops the entries and the older snapshot. Queued work that
    /// needs them is then skipped, because the new snapshot includes it.
    /// </summary>
    public void OnLogReplaced(ulong snapshotIndex) => Volatile.Write(ref _replacedUpTo, snapshotIndex);

    /// <summary>Queues the entries that follow <see cref="Handed"/>. Returns false if the queue is full.</summary>
    public bool TryHand(ReadOnlyMemory<Entry> entries)
        => TryHand(new Batch(entries, entries.Span[^1].Index, null), entries.Span[^1].Index);

    /// <summary>Queues the entries from after <see cref="Handed"/> up to <paramref name="upTo"/>, to be read from the storage.</summary>
    public bool TryHand(ulong upTo) => TryHand(new Batch(default, upTo, null), upTo);

    /// <summary>Queues a snapshot that replaces the applied state.</summary>
    public bool TryHand(SnapshotMetadata snapshot) => TryHand(new Batch(default, snapshot.Id.Index, snapshot), snapshot.Id.Index);

    /// <summary>Queues an inspection of the state after entry <see cref="Handed"/>, before any later entry is applied.</summary>
    public bool TryHand(Inspection inspect) => TryHand(new Batch(default, Handed, null, inspect), Handed);

    /// <summary>Whether a snapshot is due regardless of the policy. <see cref="LookForSnapshot"/> triggers it immediately.</summary>
    public bool IsSnapshotWanted
    {
        protected get => _isSnapshotWanted;
        set => _isSnapshotWanted = value;
    }

    /// <summary>Reports that a captured state could not be saved, so the same state may be captured again.</summary>
    public void OnSnapshotLost() => _isSnapshotLost = true;

    /// <summary>Wakes the loop to check whether a snapshot is due. If the queue is full, the queued batches trigger that check.</summary>
    public void LookForSnapshot() => TryHand(Handed);

    public abstract Task RunAsync(CancellationToken cancellationToken);

    /// <summary>Records the final state. Call it after the loop has ended without a failure.</summary>
    public Task CloseAsync(CancellationToken timeout) => Guard?.CloseAsync(State.Id, isExact: !IsBusy, timeout) ?? Task.CompletedTask;

    /// <summary>Compares the state with the stored record, if that has a checksum for the applied index.</summary>
    protected Task CompareReplayAsync(CancellationToken cancellationToken)
        => Guard?.Replay is { } replay && replay.IsDue(_applied) ? replay.CompareAsync(_applied, cancellationToken) : Task.CompletedTask;

    /// <summary>In a fault test, checks a state that no command has led to.</summary>
    protected Task CheckLoadedAsync(ulong index, CancellationToken cancellationToken)
        => Rules?.CheckLoadedAsync(index, cancellationToken) ?? Task.CompletedTask;

    /// <summary>Reads entries from the storage. Returns false when a leader's snapshot has replaced them.</summary>
    protected bool TryRead(ulong from, ulong upTo, List<Entry> into)
    {
        into.Clear();
        try
        {
            _storage.Read(from, upTo, MaxBatchBytes, into);
            return true;
        }
        catch (Exception) when (IsLogReplaced)
        {
            return false;
        }
    }

    /// <summary>Records that the state machine has applied the next entry.</summary>
    protected void OnApplied(in Entry entry, ReadOnlyMemory<byte> reply)
    {
        IsWitness |= entry.Type == EntryType.Withheld;
        State = State.After(entry);
        UseVersionOf(State.Configuration);
        _planner.OnApplied(entry);
        Guard?.OnApplied(entry, reply);
        Volatile.Write(ref _applied, entry.Index);
        EndStep();
        if (Guard is { } guard)
        {
            guard.FlushIfFull(entry.Id);
        }
        else
        {
            _proposals.OnApplied(entry.Id, reply);
        }
    }

    /// <summary>Records that the state machine has restored a snapshot.</summary>
    protected void OnRestored(SnapshotMetadata snapshot)
    {
        IsWitness = snapshot.Size == 0;
        State = AppliedState.Of(snapshot);
        UseVersionOf(snapshot.Configuration);
        _snapshotAt = snapshot.Id.Index;
        _planner.CountFrom(_snapshotAt);
        _planner.NoteSize(snapshot);
        _proposals.Abandon(
            after: 0,
            upTo: snapshot.Id.Index,
            leadingTerm: 0,
            "The leader's snapshot replaced the command's entry; it may or may not have been applied.");
        Volatile.Write(ref _applied, snapshot.Id.Index);
        EndStep();
    }

    protected bool ChangesVersion(in Entry entry)
        => entry.Type == EntryType.Configuration && ConfigurationCodec.Decode(entry.Payload.Span).StateVersion != _version;

    protected void UseVersionOf(ClusterConfiguration configuration)
    {
        if (configuration.StateVersion != _version)
        {
            _version = configuration.StateVersion;
            Versioned?.UseVersion(_version);
        }
    }

    protected bool IsObsolete(SnapshotMetadata snapshot) => snapshot.Id.Index < Volatile.Read(ref _replacedUpTo);

    /// <summary>Whether the policy or a caller asks for a snapshot that does not exist yet.</summary>
    protected bool IsSnapshotDue()
    {
        bool isWanted = _isSnapshotWanted;
        bool isDue = isWanted || _planner.IsDue(_applied - _snapshotAt, State.Configuration);
        return isDue && (_applied != _snapshotAt || (isWanted && _isSnapshotLost)) && Guard?.AllowsSnapshot(isWanted) != false;
    }

    /// <summary>A snapshot of the current state is about to be taken. The policy counts from here, even if it fails.</summary>
    protected void OnSnapshotBegins()
    {
        Guard?.Recorder.EndRange();
        _isSnapshotLost = false;
        _snapshotAt = _applied;
        _planner.CountFrom(_snapshotAt);
    }

    protected void EndStep() => Volatile.Write(ref _steps, _steps + 1);

    private bool TryHand(Batch batch, ulong upTo)
    {
        if (Batches.Count >= MaxBatches)
        {
            return false;
        }

        Batches.Add(batch);
        Handed = upTo;
        return true;
    }

    protected readonly record struct Batch(
        ReadOnlyMemory<Entry> Entries, ulong UpTo, SnapshotMetadata? Snapshot, Inspection? Inspect = null);
}
