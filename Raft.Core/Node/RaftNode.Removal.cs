using Microsoft.Extensions.Logging;
using Raft.Core.Membership;
using Raft.Core.Node.Events;

namespace Raft.Core.Node;

// What a node does once its cluster has removed it.
public sealed partial class RaftNode
{
    private bool _isRemoved;
    private RemovedFromClusterException? _removal;

    /// <summary>Why the node is stopping or has stopped, for pending calls; <c>null</c> if the stop was requested.</summary>
    private Exception? StopReason => _failure ?? _removal;

    private void NoticeRemoval()
    {
        if (_core.IsRemoved == _isRemoved)
        {
            return;
        }

        _isRemoved = _core.IsRemoved;
        PublishView();
        if (_isRemoved)
        {
            Leave(_core.KnownMembers);
        }
    }

    private void Leave(ClusterConfiguration members)
    {
        Tell(new RemovedFromCluster(members));
        if (_options.StopWhenRemoved)
        {
            LogRemovedAndStops(members);
            _removal = new RemovedFromClusterException(members);
            _stop.Cancel();
        }
        else
        {
            LogRemoved(members);
        }
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The cluster has removed this node, and its members are {Members}. Stop it, or add it again")]
    private partial void LogRemoved(ClusterConfiguration members);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The cluster has removed this node, and its members are {Members}. "
            + "The node stops; to use it again, start it with an empty data directory and add it. Keep a copy of the old one")]
    private partial void LogRemovedAndStops(ClusterConfiguration members);
}
