using Raft.Core.Membership;

namespace Raft.Core.Node;

// The steps of a graceful stop that precede StopAsync. The node serves calls throughout.
public sealed partial class RaftNode
{
    private volatile bool _isStopAnnounced;
    private volatile bool _hasResigned;

    /// <summary>
    /// Sets <see cref="RaftStatus.IsStopping"/>, so that readiness fails and load balancers send no new requests. The node keeps its role
    /// and serves calls until <see cref="StopAsync"/>. Thread-safe.
    /// </summary>
    public void AnnounceStop() => _isStopAnnounced = true;

    /// <summary>
    /// Transfers leadership ahead of a stop, and waits up to half of <see cref="RaftNodeOptions.StopTimeout"/> for that. If the node still
    /// leads afterwards, or is elected again, it keeps trying. Thread-safe.
    /// </summary>
    public Task ResignAsync()
    {
        _hasResigned = true;
        return HandOverAsync();
    }

    /// <summary>The node stays electable, because it may have the only complete log. Attempts are rare, as they block writes.</summary>
    private void TickResignation()
    {
        if (_hasResigned && _core.TransferTarget.IsNone && _ticksSeen % (3L * _options.Raft.ElectionTicks) == 0)
        {
            _core.TransferLeadership(NodeId.None);
        }
    }
}
