using Raft.Core.Membership;

namespace Raft.Core.Replication;

/// <summary>
/// One leader's part in a limit on unacknowledged bytes that it shares with the leaders of other groups. The core states totals and not
/// changes, so no lost message or change of state can leak bytes. Used by the node's loop only.
/// </summary>
internal interface ISendBudget
{
    /// <summary>Whether one more message may go to the peer. After a refusal, the node gets a turn when it may ask again.</summary>
    /// <param name="peer">The receiver.</param>
    /// <param name="unacknowledged">Bytes that the peer has not acknowledged so far.</param>
    /// <param name="bytes">The size of the message, or an upper bound.</param>
    bool MaySend(NodeId peer, long unacknowledged, long bytes);

    /// <summary>True while the peer's silence is explained by the other groups' traffic, so nothing should be sent again.</summary>
    bool IsQueued(NodeId peer);

    /// <summary>States a peer's unacknowledged bytes at the end of a turn.</summary>
    void Report(NodeId peer, long unacknowledged);

    /// <summary>Releases all that is held for the peers without a report since the previous call.</summary>
    void EndTurn();
}
