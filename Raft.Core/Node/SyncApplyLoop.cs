using System.Runtime.InteropServices;
using Raft.Core.Log;
using Raft.Core.Node.Scheduling;
using Raft.Core.Node.Snapshots;
using Raft.Core.StateMachine;
using Raft.Core.Storage;

namespace Raft.Core.Node;

/// <summary>The apply loop of an <see cref="IStateMachine"/>: one call for each command.</summary>
internal sealed class SyncApplyLoop(
    NodeScheduler scheduler,
    StateMachineHost stateMachine,
    IRaftStorage storage,
    PendingProposals proposals,
    CompactionPlanner planner,
    SnapshotSaver saver,
    NodeMetrics metrics,
    Action onProgress
) : ApplyLoop(scheduler, storage, proposals, planner)
{
    private readonly List<Entry> _readBuffer = [];

    public override bool CanSave => stateMachine.CanSave;

    public override Task RunAsync(CancellationToken cancellationToken)
    {
        if (Recovered.Snapshot is { } recovered)
        {
            IsBusy = true;
            Restore(recovered, cancellationToken);
            IsBusy = false;
            onProgress();
        }
        else
        {
            CheckLoadedAsync(index: 0, cancellationToken).GetAwaiter().GetResult();
        }

        return Batches.RunAsync(batch => Process(batch, cancellationToken), cancellationToken);
    }

    private void Process(in Batch batch, CancellationToken cancellationToken)
    {
        IsBusy = true;
        long startedAt = metrics.ApplyStart();
        if (batch.Snapshot is { } snapshot)
        {
            Restore(snapshot, cancellationToken);
        }
        else if (batch.Entries.IsEmpty)
        {
            ApplyStored(batch.UpTo, cancellationToken);
        }
        else if (!IsLogReplaced || batch.Entries.Span[0].Index == Applied + 1)
        {
            Apply(batch.Entries.Span, cancellationToken);
        }

        Guard?.EndBatch(State.Id, cancellationToken);
        metrics.OnBatchApplied(startedAt);
        onProgress();
        if (batch.Inspect is { } inspect)
        {
            inspect(Applied == batch.UpTo && !IsWitness, cancellationToken).GetAwaiter().GetResult();
            EndStep();
        }

        SaveSnapshotIfDue(cancellationToken);
        IsBusy = false;
    }

    private void ApplyStored(ulong upTo, CancellationToken cancellationToken)
    {
        while (Applied < upTo && !IsLogReplaced && TryRead(Applied + 1, upTo, _readBuffer))
        {
            Apply(CollectionsMarshal.AsSpan(_readBuffer), cancellationToken);
        }
    }

    private void Apply(ReadOnlySpan<Entry> entries, CancellationToken cancellationToken)
    {
        foreach (ref readonly Entry entry in entries)
        {
            cancellationToken.ThrowIfCancellationRequested();
            RaftInvariantException.Require(entry.Index == Applied + 1, "entries are applied one after the other");
            OnApplied(entry, entry.Type == EntryType.Command ? ApplyCommand(entry, cancellationToken) : default);
            CompareReplayAsync(cancellationToken).GetAwaiter().GetResult();
        }
    }

    private ReadOnlyMemory<byte> ApplyCommand(in Entry entry, CancellationToken cancellationToken)
    {
        ReadOnlyMemory<byte> reply = stateMachine.Apply(entry);
        if (Rules is { } rules)
        {
            // The reply is valid only until the next call of the state machine.
            reply = reply.ToArray();
            rules.CheckAsync([entry], cancellationToken).GetAwaiter().GetResult();
        }

        return reply;
    }

    private void Restore(SnapshotMetadata snapshot, CancellationToken cancellationToken)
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
                stateMachine.Restore(snapshot);
                CheckLoadedAsync(snapshot.Id.Index, cancellationToken).GetAwaiter().GetResult();
                Guard?.OnRestored(snapshot);
            }
        }
        catch (FileNotFoundException) when (IsObsolete(snapshot))
        {
            return;
        }

        OnRestored(snapshot);
        CompareReplayAsync(cancellationToken).GetAwaiter().GetResult();
    }

    private void SaveSnapshotIfDue(CancellationToken cancellationToken)
    {
        if (!IsSnapshotDue() || saver.IsBusy || IsLogReplaced)
        {
            return;
        }

        OnSnapshotBegins();
        if (IsWitness)
        {
            saver.Begin(State, captured: null, cancellationToken);
        }
        else if (stateMachine.TryCapture(out IStateMachineSnapshot? captured))
        {
            saver.Begin(State, captured, cancellationToken);
        }

        EndStep();
    }
}
