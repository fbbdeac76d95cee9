namespace Raft.Core.Consensus;

/// <summary>Kinds of messages between nodes. The values are part of the wire format.</summary>
public enum MessageType : byte
{
    /// <summary>Not a message.</summary>
    None = 0,

    /// <summary>Asks whether a vote would be granted, before any term is raised (Ongaro's thesis, section 9.6).</summary>
    PreVoteRequest = 1,

    /// <summary>Answers <see cref="PreVoteRequest"/>.</summary>
    PreVoteResponse = 2,

    /// <summary>RequestVote (Raft paper, Figure 2).</summary>
    VoteRequest = 3,

    /// <summary>Answers <see cref="VoteRequest"/>.</summary>
    VoteResponse = 4,

    /// <summary>AppendEntries: carries the entries that follow a given log position (Raft paper, Figure 2).</summary>
    AppendRequest = 5,

    /// <summary>Answers <see cref="AppendRequest"/>.</summary>
    AppendResponse = 6,

    /// <summary>AppendEntries without a log position: resets election timers, announces the commit index and confirms reads.</summary>
    HeartbeatRequest = 7,

    /// <summary>Answers <see cref="HeartbeatRequest"/>.</summary>
    HeartbeatResponse = 8,

    /// <summary>
    /// Commands that a follower forwards to its leader. The core never responds; the node responds if the message has a
    /// <see cref="Message.ReadContext"/>.
    /// </summary>
    ForwardedProposal = 9,

    /// <summary>Tells a member that holds the leader's whole log to campaign at once (TimeoutNow; thesis, section 3.10).</summary>
    TimeoutNowRequest = 10,

    /// <summary>InstallSnapshot: one chunk of a snapshot (Raft paper, Figure 13).</summary>
    SnapshotChunk = 11,

    /// <summary>Answers <see cref="SnapshotChunk"/> with the offset from which the follower needs data.</summary>
    SnapshotResponse = 12,

    /// <summary>A follower or learner asks the leader for a read index, to serve a linearizable read itself.</summary>
    ReadIndexRequest = 13,

    /// <summary>Answers <see cref="ReadIndexRequest"/>.</summary>
    ReadIndexResponse = 14,

    /// <summary>Reports the outcome of a <see cref="ForwardedProposal"/>. The node handles it; the core ignores it.</summary>
    ProposalResponse = 15,

    /// <summary>
    /// A leader requests the checksum of the state at an index, and announces the majority's checksum. The core ignores it.
    /// </summary>
    ChecksumRequest = 16,

    /// <summary>Answers <see cref="ChecksumRequest"/>. With round number 0, a restarted member asks for a comparison.</summary>
    ChecksumResponse = 17,

    /// <summary>A <see cref="ChecksumRequest"/> whose <see cref="Message.LogTerm"/> specifies a checksum format other than 0.</summary>
    VersionedChecksumRequest = 18,
}
