using Raft.Core.Log;
using Raft.Core.Membership;
using Raft.Core.Node.Scheduling;
using Raft.Core.Node.Snapshots;
using Raft.Core.StateMachine;
using Raft.Core.Storage;

namespace Raft.Core.Node;

/// <summary>
/// Feeds committed entries to the state machine, in order, apart from the node's loop, so that a slow state machine delays no heartbeat; restores it from
/// snapshots, and captures it for new ones. The number of batches that wait here is bounded; the rest stays where the log has it.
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

    /// <summary>Is told the active version. Set before the loop runs.</summary>
    public IVersionedStateMachine? Versioned { private get; set; }

    /// <summary>Highest index applied.</summary>
    public ulong Applied => Volatile.Read(ref _applied);

    /// <summary>True while the state machine works, or what it needs is read.</summary>
    public bool IsBusy
    {
        get => _isBusy;
        protected set => _isBusy = value;
    }

    /// <summary>Grows each time the state machine comes back: from a command, and from the restoring or capturing of a snapshot.</summary>
    public long Steps => Volatile.Read(ref _steps);

    /// <summary>Highest index handed over. Used by the node's loop only.</summary>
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

    /// <summary>Hands over entries that follow <see cref="Handed"/>. Returns false when too many wait already.</summary>
    public bool TryHand(ReadOnlyMemory<Entry> entries)
        => TryHand(new Batch(entries, entries.Span[^1].Index, null), entries.Span[^1].Index);

    /// <summary>Hands over the entries that follow <see cref="Handed"/> up to <paramref name="upTo"/>, to be read from the storage.</summary>
    public bool TryHand(ulong upTo) => TryHand(new Batch(default, upTo, null), upTo);

    /// <summary>Hands over a snapshot that takes the place of whatever was applied.</summary>
    public bool TryHand(SnapshotMetadata snapshot) => TryHand(new Batch(default, snapshot.Id.Index, snapshot), snapshot.Id.Index);

    /// <summary>Has the state inspected after the entry <see cref="Handed"/>, before anything later is applied.</summary>
    public bool TryHand(Inspection inspect) => TryHand(new Batch(default, Handed, null, inspect), Handed);

    /// <summary>Whether the next snapshot is due whatever the policy says. <see cref="LookForSnapshot"/> has it taken at once.</summary>
    public bool IsSnapshotWanted
    {
        protected get => _isSnapshotWanted;
        set => _isSnapshotWanted = value;
    }

    /// <summary>A state that was captured could not be saved: the same one may be captured again.</summary>
    public void OnSnapshotLost() => _isSnapshotLost = true;

    /// <summary>A snapshot that was being written is done: another may have become due meanwhile. When the queue is full, what is in it will do.</summary>
    public void LookForSnapshot() => TryHand(Handed);

    public abstract Task RunAsync(CancellationToken cancellationToken);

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

    /// <summary>The state machine holds the effect of the next entry.</summary>
    protected void OnApplied(in Entry entry, ReadOnlyMemory<byte> reply)
    {
        IsWitness |= entry.Type == EntryType.Withheld;
        State = State.After(entry);
        UseVersionOf(State.Configuration);
        _planner.OnApplied(entry);
        Volatile.Write(ref _applied, entry.Index);
        EndStep();
        _proposals.OnApplied(entry.Id, reply);
    }

    /// <summary>The state machine holds the effect of a snapshot.</summary>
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
        return isDue && (_applied != _snapshotAt || (isWanted && _isSnapshotLost));
    }

    /// <summary>A snapshot of the current state is about to be taken. The policy counts from here, even if it fails.</summary>
    protected void OnSnapshotBegins()
    {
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
