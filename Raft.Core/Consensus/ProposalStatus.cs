namespace Raft.Core.Consensus;

/// <summary>What the core did with a proposal.</summary>
public enum ProposalStatus : byte
{
    /// <summary>The command is in the leader's log, but is not yet known to be committed.</summary>
    Appended = 0,

    /// <summary>The command was queued in a message to the leader.</summary>
    Forwarded = 1,

    /// <summary>This node is not the leader.</summary>
    NotLeader = 2,

    /// <summary>
    /// The command is larger than <see cref="RaftOptions.MaxEntryBytes"/>, or than the limit of the node's storage or transport.
    /// </summary>
    TooLarge = 3,

    /// <summary>The uncommitted entries have reached <see cref="RaftOptions.MaxUncommittedBytes"/>.</summary>
    UncommittedLimit = 4,

    /// <summary>The node's mailbox or forwarding queue is full, or the leader's state machine is too far behind.</summary>
    Overloaded = 5,

    /// <summary>The leader is transferring leadership and accepts no proposals. Retry shortly.</summary>
    LeadershipTransfer = 6,

    /// <summary>The command needs a state machine version that is not active, or the state machine does not understand it.</summary>
    UnsupportedVersion = 7,
}
