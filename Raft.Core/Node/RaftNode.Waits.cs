using Raft.Core.Membership;
using Raft.Core.StateMachine;

namespace Raft.Core.Node;

// Ends the waits for a typed state once that state no longer follows the cluster.
public sealed partial class RaftNode
{
    /// <summary>Election timeouts without a leader after which waits end. They outlast an ordinary election.</summary>
    private const int WaitTimeouts = 3;

    private IObservedStateMachine? _observed;

    private bool IsLeaving => _isStopAnnounced || IsStopping || _options.CatalogNode?._isStopAnnounced == true;

    /// <summary>A node that has not had a leader yet is still starting, and applications wait through that.</summary>
    private bool IsCutOff =>
        _view
            is { IsRemoved: true }
                or { IsStateDiverged: true }
                or { IsReplicationStalled: true }
                or { IsStorageStalled: true }
                or { IsStateMachineStalled: true }
        || (Volatile.Read(ref _heardOfLeader) && _time.GetElapsedTime(Volatile.Read(ref _leaderContact)) > _electionTimeout * WaitTimeouts);

    private void ObserveStateMachine(object stateMachine)
    {
        if ((_observed = IStateMachineWrapper.Find<IObservedStateMachine>(stateMachine)) is not null)
        {
            _observed.Attach(
                new StateMachineObserver(_metrics, _apply.Rules, () => _guard?.IsTrusted != false, FindWaitError, _time, _logger)
            );
        }
    }

    private void EndFutileWaits()
    {
        if (_observed is not null && (IsLeaving || IsCutOff))
        {
            _observed.WakeReaders();
        }
    }

    private Exception? FindWaitError() =>
        IsLeaving ? new RaftStoppedException(StopReason)
        : IsCutOff
            ? new NotLeaderException(
                NodeId.None,
                $"This node's state does not follow the cluster. Wait on another node. {RaftHealth.Evaluate(Status).Reason}".TrimEnd()
            )
        : null;
}
