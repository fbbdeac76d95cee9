using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node.Checksums;
using Raft.Core.StateMachine;

namespace Raft.Core.Node;

// What the node does about replicas whose states differ. The comparison adds nothing to the log, so older versions are not affected.
public sealed partial class RaftNode
{
    /// <summary>
    /// The JSON of a typed state that the periodic comparisons may hash. A budget in bytes, unlike one in measured time, does not stretch
    /// the pause on a busy or suspended machine.
    /// </summary>
    private const long ComparedBytesPerSecond = 256 << 10;

    /// <summary><c>null</c> unless the state machine supplies a checksum.</summary>
    private readonly (ChecksumReplica Replica, ChecksumLeader Leader)? _checksums;
    private RestartCheck? _restartCheck;
    private NodeId[] _divergedMembers = [];

    private bool IsStateDisputed => _checksums?.Replica.IsDisputed == true;

    private bool AwaitsComparison => _restartCheck?.IsPending == true;

    private (ChecksumReplica, ChecksumLeader)? CreateChecksums(object stateMachine)
    {
        if (IStateMachineWrapper.Find<IStateChecksum>(stateMachine) is not { } machine)
        {
            return null;
        }

        bool isDiverged = _identity?.Own.IsDiverged ?? false;
        _core.SetDiverged(Id, isDiverged);
        _core.IsStateCopied = _identity?.Own.IsCopied ?? false;
        _core.HoldsSnapshots = true;
        var probe = new StateProbe(machine, _versions.Machine?.ChecksumVersion ?? 1, Scheduler, _logger);
        _apply.Guard = _guard = stateMachine is IDurableStateMachine ? null : CreateGuard(probe, isDiverged);
        var replica = new ChecksumReplica(_core, probe, _apply, _guard, _mailbox.PostNotice, Send, _logger)
        {
            IsDiverged = isDiverged,
            Process = _guard is null ? 0 : Scheduler.NextRandom() | 1,
        };
        _restartCheck = new RestartCheck(_core, replica, _guard, RequestComparison, _options.Raft.ElectionTicks, _logger)
        {
            IsNew = _storage.Recovered.IsEmpty,
        };
        return (replica, new ChecksumLeader(_core, replica, Send, ChecksumPauseTicks, _options.Raft.ElectionTicks));
    }

    private long ChecksumPauseTicks(long stateBytes)
    {
        TimeSpan budgeted = TimeSpan.FromSeconds(_options.HasFixedChecksumInterval ? 0 : stateBytes / ComparedBytesPerSecond);
        return Math.Max(Math.Max(_options.ChecksumInterval.Ticks, budgeted.Ticks) / _tick.Ticks, _options.Raft.ElectionTicks);
    }

    private void TickChecksums()
    {
        if (_checksums is not { Leader: var leader })
        {
            return;
        }

        leader.Tick();
        TickGuard();
        if (_apply.Applied >= Tail && !_core.Leader.IsNone)
        {
            _restartCheck?.Tick(_apply.Applied);
        }

        NodeId[] diverged = _core.FindDivergedPeers();
        _divergedMembers = diverged.AsSpan().SequenceEqual(_divergedMembers) ? _divergedMembers : diverged;
    }

    private void RequestComparison()
    {
        if (_core.Role == Role.Leader)
        {
            _checksums?.Leader.Request();
        }
        else
        {
            Send(
                new Message
                {
                    Type = MessageType.ChecksumResponse,
                    From = Id,
                    To = _core.Leader,
                    Term = _core.Term,
                }
            );
        }
    }

    private void TakeChecksum(in Message message)
    {
        if (message.Type is MessageType.ChecksumRequest or MessageType.VersionedChecksumRequest && message.To == Id)
        {
            _checksums?.Replica.OnRequest(message);
        }
        else if (message.Type == MessageType.ChecksumResponse && message.To == Id)
        {
            _checksums?.Leader.OnResponse(message);
        }
    }

    /// <summary>
    /// Persists whether this replica has diverged, so that a restart does not reset it, and fails the calls that a diverged state would
    /// answer.
    /// </summary>
    private void FollowDivergence()
    {
        if (AwaitsComparison && Tail is { } tail && _apply.Applied >= tail && _followed == (_core.Term, _core.Leader))
        {
            _restartCheck!.Follow(tail);
        }

        FollowGuard();
        _identity?.Own.SetState(_checksums?.Replica.IsDiverged == true, isCopied: _checksums is not null && _core.IsStateCopied);
        if (_view.IsStateDiverged != _core.IsStateDiverged || _view.AwaitsComparison != AwaitsComparison)
        {
            PublishView();
        }

        if (_core.IsStateDiverged)
        {
            _reads.FailAll(RefuseAsDiverged);
            _proposals.Abandon(after: 0, upTo: ulong.MaxValue, leadingTerm: 0, "This replica has diverged, so its reply is unreliable.");
        }
    }

    private NotLeaderException RefuseAsDiverged() => NotLeaderException.Diverged(_view, "This replica");
}
