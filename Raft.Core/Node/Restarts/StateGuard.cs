using Microsoft.Extensions.Logging;
using Raft.Core.Log;
using Raft.Core.Node.Checksums;
using Raft.Core.Sessions;
using Raft.Core.StateMachine.Members;
using Raft.Core.Storage;

namespace Raft.Core.Node.Restarts;

/// <summary>
/// Keeps a rebuilt state away from clients and from the disk until it is known to be the acknowledged one, and records it from then on.
/// The properties are thread-safe. The node's loop sets them and calls <see cref="Admit"/>; the apply loop calls the other methods.
/// </summary>
/// <remarks>
/// Replies or an order of lists that depend on the process lose no data, so they are tolerated where there is evidence of that: the
/// <see cref="ProgramIdentity"/> is unchanged, a later checksum matches, a serving replica has the same state, or the member is one of the
/// <see cref="UnorderedMembers"/>. Other values in the state are never tolerated. A command that only a missing node had applied is not
/// checked until that node returns.
/// </remarks>
internal sealed partial class StateGuard
{
    private readonly StateProbe _probe;
    private readonly IRaftStorage _storage;
    private readonly HeldReplies _held;
    private readonly ILogger _logger;
    private volatile SnapshotDoubt? _doubt;
    private volatile SnapshotDoubt? _clearedDoubt;
    private volatile string? _objection;
    private volatile bool _isAdmitted;
    private volatile bool _isDiverged;
    private volatile bool _isLeaderless;
    private ulong _firstStateIndex = ulong.MaxValue;

    public StateGuard(
        StateProbe probe,
        IRaftStorage storage,
        PendingProposals proposals,
        bool isDiverged,
        bool acceptsChange,
        ILogger logger
    )
    {
        (_probe, _storage, _held, _isDiverged, _logger) = (probe, storage, new(proposals), isDiverged, logger);

        // The record of a diverged replica describes a wrong state.
        RecoveredState stored = isDiverged ? RecoveredState.Empty : storage.Recovered;
        Recorder = new StateRecorder(StateRecord.Of(stored), probe, storage);
        Replay = new ReplayCheck(StateRecord.Of(stored), probe, logger, acceptsChange ? Accept : null);
    }

    public required bool HasSessions { get; init; }

    public ReplayCheck Replay { get; }

    public StateRecorder Recorder { get; }

    /// <summary>The operator has accepted a changed state for this start.</summary>
    public bool AcceptsChange => Replay.OnAccepted is not null && !_isAdmitted;

    public bool IsAdmitted => _isAdmitted && Doubt is null && Replay is { IsComplete: true, Difference: null };

    /// <summary>The state has passed all checks.</summary>
    public bool IsTrusted => IsAdmitted && !IsDiverged;

    public SnapshotDoubt? Doubt => _doubt is var doubt && !ReferenceEquals(doubt, _clearedDoubt) ? doubt : null;

    /// <summary>Only a serving replica with the same state can admit this one.</summary>
    public bool NeedsConfirmation => Doubt is not null || Replay.Difference is not null;

    /// <summary>Why the replica must not serve.</summary>
    public string? Refusal => Replay.IsConclusive || IsLeaderless || Objection is not null ? Replay.Difference ?? Objection : null;

    /// <summary>A refusal that ends if a serving replica confirms the state.</summary>
    public string? Objection
    {
        get => _objection;
        set => _objection = value;
    }

    /// <inheritdoc cref="ChecksumReplica.IsDiverged"/>
    public bool IsDiverged
    {
        get => _isDiverged;
        set => _isDiverged = value;
    }

    /// <summary>No comparison can be expected, because the cluster has had no leader for a while.</summary>
    public bool IsLeaderless
    {
        get => _isLeaderless;
        set => _isLeaderless = value;
    }

    /// <summary>The first command or snapshot that the state machine received.</summary>
    public ulong FirstStateIndex => Volatile.Read(ref _firstStateIndex);

    /// <param name="index">The index at which the state was judged.</param>
    /// <param name="isConfirmed">A serving replica has the same state.</param>
    public void Admit(ulong index, bool isConfirmed)
    {
        if (isConfirmed)
        {
            Replay.OnConfirmed();
        }

        if (Replay.Difference is { } difference)
        {
            Objection = difference;
            return;
        }

        if (Doubt is { } doubt && doubt.Index <= index)
        {
            if (!isConfirmed && !AcceptsChange)
            {
                Objection = doubt.Text;
                return;
            }

            if (!isConfirmed)
            {
                LogAccepted(doubt.Text);
            }

            _clearedDoubt = doubt;
        }

        (Objection, _isAdmitted) = (null, true);
    }

    /// <summary>A snapshot would make a wrong state permanent. Only the backup of a cluster without a quorum does not wait.</summary>
    public bool AllowsSnapshot(bool isRequested) =>
        IsAdmitted || (isRequested && IsLeaderless && Replay.IsComplete && Refusal is null && Doubt is null);

    /// <summary>Call it before the restored state becomes readable.</summary>
    public void OnRestored(SnapshotMetadata snapshot)
    {
        if (IsAdmitted)
        {
            _held.Release();
        }

        Volatile.Write(ref _firstStateIndex, 0);
        MemberChecksum? earlier = Replay.ExpectedMembers;
        Replay.OnRestored(snapshot.Id.Index);
        Recorder.OnRestored(snapshot);
        if (_probe.Typed is { } typed && Replay.ExpectedMembers is null)
        {
            _doubt = SnapshotDoubt.Find(snapshot, _storage, typed, earlier, HasSessions) ?? _doubt;
        }
    }

    public void OnApplied(in Entry entry, ReadOnlyMemory<byte> reply)
    {
        _held.Add(entry.Id, reply.Span);
        if (entry.Type != EntryType.Command)
        {
            return;
        }

        Volatile.Write(ref _firstStateIndex, Math.Min(_firstStateIndex, entry.Index));
        ReadOnlySpan<byte> result = HasSessions ? SessionCodec.DecodeReply(reply).Payload.Span : reply.Span;
        Replay.OnReply(entry.Index, result);
        Recorder.OnReply(entry.Index, result);
    }

    /// <summary>Keeps a long batch from delaying its first replies.</summary>
    public void FlushIfFull(LogId applied)
    {
        if (_held.IsFull)
        {
            Flush(applied);
        }
    }

    /// <summary>Whether <see cref="EndBatch"/> would measure the state. Thread-safe.</summary>
    public bool IsChecksumDue(ulong applied) => Recorder.Budget.AllowsChecksum(applied) && Recorder.MeasuredAt != applied && IsAdmitted;

    /// <summary>Records the batch, and then releases its replies.</summary>
    public void EndBatch(LogId applied, CancellationToken stop)
    {
        if (IsChecksumDue(applied.Index))
        {
            _ = Recorder.MeasureAsync(applied.Index, inBackground: !Recorder.Budget.IsStateSmall, stop);
        }

        Flush(applied);
    }

    /// <summary>Records the final state after the apply loop has ended.</summary>
    /// <param name="applied">The last entry that was applied.</param>
    /// <param name="isExact">No call of the state machine was interrupted.</param>
    /// <param name="timeout">Ends a checksum that takes too long. The replies are recorded anyway.</param>
    public async Task CloseAsync(LogId applied, bool isExact, CancellationToken timeout)
    {
        Flush(applied);
        if (IsAdmitted && (isExact || _probe.Typed is { IsMutable: false }) && Recorder.StateIndex != applied.Index)
        {
            Task measured = Recorder.MeasureAsync(applied.Index, inBackground: false, timeout);
            await measured.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Flush(applied);
        }
    }

    private void Flush(LogId applied)
    {
        Recorder.Collect();
        if (IsDiverged)
        {
            Recorder.Forget();
        }

        if (IsAdmitted)
        {
            Recorder.Store(applied);
            _held.Release();
        }
    }

    private void Accept(string difference)
    {
        LogAccepted(difference);
        Recorder.Collect();
        Recorder.Forget();
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "AcceptChangedStateUntil lets this replica change its state: {Difference}")]
    private partial void LogAccepted(string difference);
}
