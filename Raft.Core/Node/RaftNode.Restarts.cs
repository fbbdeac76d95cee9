using System.Globalization;
using Microsoft.Extensions.Logging;
using Raft.Core.Node.Checksums;
using Raft.Core.Node.Restarts;
using Raft.Core.Storage;

namespace Raft.Core.Node;

// A replica that has not reproduced the acknowledged state acts like a diverged one, but stores nothing about it. It keeps running, so
// that it still votes, and can warn replicas that start with the same version and know less of the history.
public sealed partial class RaftNode
{
    /// <summary><c>null</c> unless the state machine has a checksum and is rebuilt at each start.</summary>
    private StateGuard? _guard;
    private (string? Refusal, bool IsAdmitted, bool IsDiverged) _guardSeen;
    private string? _stateRefusal;
    private bool _measuresEarly;
    private long _ticksWithoutLeader;

    /// <summary>A refused version must not be activated, because that would rule out the rollback.</summary>
    private int AnnouncedVersion => _stateRefusal is null ? _versions.Supported : _versions.Active;

    /// <summary>What a replica has applied is committed, so it can replay and check that part without a leader.</summary>
    private static RecoveredState WithRecordedCommit(RecoveredState stored) =>
        stored with
        {
            HardState = stored.HardState with { Commit = Math.Max(stored.HardState.Commit, StateRecord.Of(stored).Last.Index) },
        };

    private StateGuard CreateGuard(StateProbe probe, bool isDiverged)
    {
        // The cost of a hand-written checksum is unknown, and the budgets of many groups would add up.
        _measuresEarly = probe.Typed is not null && _options.GroupMetrics is null;
        bool acceptsChange = _time.GetUtcNow() < _options.AcceptChangedStateUntil;
        return new StateGuard(probe, _storage, _proposals, isDiverged, acceptsChange, _logger) { HasSessions = _versions.HasSessions };
    }

    private void TickGuard()
    {
        if (_guard is null || _isWitness)
        {
            return;
        }

        _ticksWithoutLeader = _core.Leader.IsNone ? _ticksWithoutLeader + 1 : 0;
        _guard.IsLeaderless = _ticksWithoutLeader > ForwardTicks;
        _guard.Recorder.Budget.Tick(_measuresEarly ? _tick : TimeSpan.Zero, _apply.Applied);
        if (_guard.Recorder.HasNews || _guard.IsChecksumDue(_apply.Applied) || (_guard.IsLeaderless && _snapshotCalls.Count > 0))
        {
            _apply.LookForSnapshot();
        }
    }

    private void FollowGuard()
    {
        if (_guard is null)
        {
            return;
        }

        if (!_guard.IsAdmitted && _core.Configuration.IsWitness(Id))
        {
            _guard.Admit(_apply.Applied, isConfirmed: true);
        }

        (string? Refusal, bool IsAdmitted, bool IsDiverged) now = (_guard.Refusal, _guard.IsAdmitted, _checksums!.Value.Replica.IsDiverged);
        if (now != _guardSeen)
        {
            if (now.Refusal != _guardSeen.Refusal && (_stateRefusal = ExplainRefusal(now.Refusal)) is not null)
            {
                LogStateRefused(_stateRefusal);
            }

            (_guardSeen, _guard.IsDiverged) = (now, now.IsDiverged);
            _core.SetDiverged(Id, now.IsDiverged || now.Refusal is not null);
            _apply.LookForSnapshot();
            PublishView();
            _observed?.WakeReaders();
        }

        if (_stateRefusal is not null && _snapshotCalls.Count > 0)
        {
            FailSnapshotCalls(RefuseAsDiverged());
        }
    }

    private string? ExplainRefusal(string? difference) =>
        difference is null
            ? null
            : $"This replica has not reproduced the acknowledged state, and does not serve: {difference}. Its data is intact, so start the "
                + "previous version. If the code is unchanged, give the node its previous time zone and culture, or those of the other "
                + "nodes. If they are the same, the state machine is not deterministic. If all nodes refuse and you "
                + "accept the changed state, restart them with Raft:AcceptChangedStateUntil="
                + _time.GetUtcNow().AddHours(1).ToString("yyyy-MM-ddTHH:mmZ", CultureInfo.InvariantCulture)
                + " or another time in the near future.";

    private async Task RecordFinalStateAsync()
    {
        if (_guard is null || _failure is not null)
        {
            return;
        }

        try
        {
            using var timeout = new CancellationTokenSource(_options.StopTimeout / 3, _time);
            await Scheduler.SwitchTo(Scheduling.NodeWork.Snapshot);
            await _apply.CloseAsync(timeout.Token).ConfigureAwait(false);
        }
        catch (Exception error)
        {
            Fail(error);
        }
    }

    [LoggerMessage(Level = LogLevel.Critical, Message = "{Reason}")]
    private partial void LogStateRefused(string reason);
}
