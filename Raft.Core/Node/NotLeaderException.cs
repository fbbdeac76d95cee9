using Raft.Core.Membership;

namespace Raft.Core.Node;

/// <summary>The operation requires the leader, and this node is not the leader. The operation had no effect.</summary>
public sealed class NotLeaderException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="leader">The leader, as far as this node knows.</param>
    public NotLeaderException(NodeId leader)
        : base(leader.IsNone ? "This node is not the leader, and no leader is known." : $"This node does not lead; node {leader} does.")
        => Leader = leader;

    internal NotLeaderException(NodeId leader, string message, Exception? innerException = null)
        : base(message, innerException)
        => Leader = leader;

    /// <summary>The leader as far as this node knows, or <see cref="NodeId.None"/>.</summary>
    public NodeId Leader { get; }

    /// <summary>
    /// The exception for a replica whose state has diverged. It directs the caller to the leader, which has the majority's state.
    /// </summary>
    internal static NotLeaderException Diverged(RaftStatus status, string replica) => new(
        status.Leader == status.Id ? NodeId.None : status.Leader,
        status.StateRefusal
            ?? $"{replica} has diverged: its state on node {status.Id} differs from the majority's. Ask another node.");
}
