using Raft.Core.Membership;

namespace Raft.Core.Node;

/// <summary>The call needs the leader, and this node is not it. Nothing was done.</summary>
public sealed class NotLeaderException : Exception
{
    /// <summary>Creates the exception.</summary>
    /// <param name="leader">Who leads as far as this node knows.</param>
    public NotLeaderException(NodeId leader)
        : base(leader.IsNone ? "This node is not the leader, and no leader is known." : $"This node does not lead; node {leader} does.")
        => Leader = leader;

    internal NotLeaderException(NodeId leader, string message, Exception? innerException = null)
        : base(message, innerException)
        => Leader = leader;

    /// <summary>Who leads as far as this node knows, or <see cref="NodeId.None"/>.</summary>
    public NodeId Leader { get; }

    /// <summary>The refusal of a replica whose state has diverged. It sends the caller to the leader, which has the majority's.</summary>
    internal static NotLeaderException Diverged(RaftStatus status, string replica) => new(
        status.Leader == status.Id ? NodeId.None : status.Leader,
        $"{replica} has diverged: its state on node {status.Id} differs from the majority's. Ask another node.");
}
