using Raft.Core.Node.Scheduling;
using Raft.Core.StateMachine;
using Raft.Core.Storage;

namespace Raft.Core.Node.Snapshots;

/// <summary>
/// Writes captured states to the storage, one at a time, while the state machine goes on. Begun by the thread that applies entries; reports come from others.
/// </summary>
internal sealed class SnapshotSaver(
    NodeScheduler scheduler,
    IRaftStorage storage,
    Action<SnapshotMetadata> onSaved,
    Action<Exception> onAbandoned,
    Action<Exception> onNotReleased)
{
    /// <summary>Stands before what the state machine writes, so that only a witness's snapshot is empty.</summary>
    public const byte ContentVersion = 1;

    /// <summary>States that were given up and whose writers have not returned: with more of them no further one is begun, because each holds a thread and a state.</summary>
    private const int MaxLeft = 1;

    private readonly List<Task> _saving = [];
    private volatile SnapshotAttempt? _attempt;
    private int _left;

    /// <summary>True while no other snapshot may begin; false before the end of the last one is reported.</summary>
    public bool IsBusy => _attempt is not null || Volatile.Read(ref _left) > MaxLeft;

    /// <summary>Begins to write a state. A failure costs the snapshot and nothing else: the one before stays the newest, and the log behind it is kept.</summary>
    /// <param name="state">What was applied to it.</param>
    /// <param name="captured">The state itself; <c>null</c> on a witness, which has none.</param>
    /// <param name="cancellationToken">Abandons it.</param>
    public void Begin(AppliedState state, IStateMachineSnapshot? captured, CancellationToken cancellationToken)
        => Begin(state, captured, ContentVersion, cancellationToken);

    private void Begin(AppliedState state, IStateMachineSnapshot? captured, byte firstByte, CancellationToken cancellationToken)
    {
        var attempt = new SnapshotAttempt(firstByte, cancellationToken);
        _attempt = attempt;
        _saving.RemoveAll(static saving => saving.IsCompleted);
        _saving.Add(SaveAsync());

        async Task SaveAsync()
        {
            await scheduler.SwitchTo(NodeWork.Snapshot);
            Save(state, captured, attempt, cancellationToken);
        }
    }

    /// <summary>Begins to write a <see cref="CheckpointSnapshot"/> of a state that is durable.</summary>
    public void BeginCheckpoint(AppliedState state, CancellationToken cancellationToken)
        => Begin(state, StateMachineSnapshot.WrittenBy(static _ => { }), CheckpointSnapshot.Content, cancellationToken);

    /// <summary>Completes when every captured state is released, also those that were given up. Call it after the last begin.</summary>
    public Task WhenIdleAsync() => Task.WhenAll(_saving);

    /// <summary>Gives up a state of which nothing was written for more than <paramref name="patience"/> ticks, so that a later one can be saved. Used by the node's loop.</summary>
    public void GiveUpWhatHangs(long tick, long patience)
    {
        if (_attempt is { } attempt && attempt.TryGiveUp(tick, patience))
        {
            Interlocked.Increment(ref _left);
            _attempt = null;
            onAbandoned(new TimeoutException($"{nameof(IStateMachineSnapshot.WriteTo)} has neither written anything nor returned for {patience} ticks."));
        }
    }

    private void Save(AppliedState state, IStateMachineSnapshot? captured, SnapshotAttempt attempt, CancellationToken cancellationToken)
    {
        SnapshotMetadata? saved = null;
        Exception? failure = null;
        try
        {
            saved = Write(state, captured, attempt, cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The node stops.
        }
#pragma warning disable CA1031 // Whatever the state machine or the disk throws: the snapshot before is still good.
        catch (Exception error)
#pragma warning restore CA1031
        {
            failure = error;
        }

        if (End(attempt))
        {
            Report(saved, failure);
        }

        Release(captured);
    }

    private void Report(SnapshotMetadata? saved, Exception? failure)
    {
        if (saved is not null)
        {
            onSaved(saved);
        }
        else if (failure is not null)
        {
            onAbandoned(failure);
        }
    }

    private SnapshotMetadata? Write(AppliedState state, IStateMachineSnapshot? captured, SnapshotAttempt attempt, CancellationToken cancellationToken)
    {
        using ISnapshotWriter writer = storage.CreateSnapshot();
        if (captured is not null)
        {
            attempt.Write(captured, writer.Content);
        }

        cancellationToken.ThrowIfCancellationRequested();
        return attempt.TryEnd()
            ? writer.Seal((size, checksum) => new SnapshotMetadata(state.Id, state.Configuration, state.ConfigurationIndex, size, checksum))
            : null;
    }

    /// <summary>Makes room for the next one. Returns false when that was done before, and the failure told: the snapshot was given up.</summary>
    private bool End(SnapshotAttempt attempt)
    {
        if (!attempt.TryEnd())
        {
            Interlocked.Decrement(ref _left);
            return false;
        }

        attempt.Dispose();
        _attempt = null;
        return true;
    }

    /// <summary>By now the snapshot is good or not, whatever the state machine makes of its end.</summary>
    private void Release(IStateMachineSnapshot? captured)
    {
        try
        {
            captured?.Dispose();
        }
#pragma warning disable CA1031 // It costs nothing but what the state machine still holds.
        catch (Exception error)
#pragma warning restore CA1031
        {
            onNotReleased(error);
        }
    }
}
