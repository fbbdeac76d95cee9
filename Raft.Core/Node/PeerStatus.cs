using Raft.Core.Membership;
using Raft.Core.Replication;

namespace Raft.Core.Node;

/// <summary>How a leader sees one other member.</summary>
/// <param name="Id">The member.</param>
/// <param name="Match">Highest index known to be durable there.</param>
/// <param name="Next">Index of the next entry to send.</param>
/// <param name="State">How the member is fed.</param>
/// <param name="SinceContact">Time since its last message in this node's current term of leadership; <c>null</c> when there was none.</param>
public sealed record PeerStatus(NodeId Id, ulong Match, ulong Next, ProgressState State, TimeSpan? SinceContact)
{
    /// <summary>
    /// Time since it last responded to this leader in the current term; <c>null</c> if it has not. A member that receives nothing still
    /// asks for votes, which resets only <see cref="SinceContact"/>.
    /// </summary>
    public TimeSpan? SinceResponse { get; init; } = SinceContact;

    /// <summary>How far its state machine had come when it answered last; <c>null</c> when it does not say.</summary>
    public ulong? Applied { get; init; }

    /// <summary>Its <see cref="Consensus.RaftOptions.Priority"/> when it answered last.</summary>
    internal int Priority { get; init; }
}
