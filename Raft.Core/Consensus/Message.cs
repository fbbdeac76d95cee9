using Raft.Core.Groups;
using Raft.Core.Log;
using Raft.Core.Membership;

namespace Raft.Core.Consensus;

/// <summary>One message between two nodes of a cluster. A transport carries every field, whatever the type.</summary>
public readonly record struct Message
{
    /// <summary>What kind of message this is.</summary>
    public required MessageType Type { get; init; }

    /// <summary>The sender.</summary>
    public required NodeId From { get; init; }

    /// <summary>The receiver.</summary>
    public required NodeId To { get; init; }

    /// <summary>
    /// The sender's term. A <see cref="MessageType.PreVoteRequest"/> carries the term that the sender would campaign in, and a granted
    /// <see cref="MessageType.PreVoteResponse"/> repeats it. A rejection carries the rejecting node's own term, so that the pre-candidate
    /// learns of a higher one. A <see cref="MessageType.ForwardedProposal"/> has no term.
    /// </summary>
    public ulong Term { get; init; }

    /// <summary>
    /// A log index whose meaning depends on the message type. Append request: the entry before <see cref="Entries"/>. Vote requests: the
    /// candidate's last entry. TimeoutNow request: the leader's last entry. Append response: the last entry known to match, or the rejected
    /// <c>prevLogIndex</c> when <see cref="Reject"/> is set. Rejected vote: the index of the committed configuration that excludes the
    /// candidate, or 0. Snapshot response: the snapshot's last entry. ReadIndex response: the read index. Proposal response: the command's
    /// entry, if it was applied. Rejected heartbeat: the commit index that is beyond the end of the sender's log, which proves that it lost
    /// entries.
    /// </summary>
    public ulong LogIndex { get; init; }

    /// <summary>
    /// The term of the entry at <see cref="LogIndex"/>; in a rejected append response, of the entry at <see cref="RejectHint"/>. Rejected
    /// vote: the term that the candidate campaigned in, so that the rejection is not counted in a later campaign. Forwarded proposal: the
    /// term of the leader that it is addressed to.
    /// </summary>
    public ulong LogTerm { get; init; }

    /// <summary>The leader's commit index; in a heartbeat at most what the receiver is known to hold.</summary>
    public ulong Commit { get; init; }

    /// <summary>
    /// Consecutive log entries, starting after <see cref="LogIndex"/>. In a forwarded proposal or its response: the commands or the reply,
    /// without term and index.
    /// </summary>
    public ReadOnlyMemory<Entry> Entries { get; init; }

    /// <summary>The request was refused. In a heartbeat request: the receiver lost data and is not readmitted yet.</summary>
    public bool Reject { get; init; }

    /// <summary>
    /// In a rejected append response: the highest index at which the follower's log may match the leader's. In a snapshot response: the
    /// byte offset from which the follower needs data. In a rejected proposal response: the <see cref="ProposalStatus"/> of a command that
    /// was certainly not applied, otherwise 0.
    /// </summary>
    public ulong RejectHint { get; init; }

    /// <summary>
    /// In append and heartbeat messages: the number of the newest read round that this message requests or confirms; 0 if there is none. In
    /// ReadIndex messages, forwarded proposals that expect a response, and their responses: the requester's own number, which increases by
    /// one for each command.
    /// </summary>
    public ulong ReadContext { get; init; }

    /// <summary>
    /// In a <see cref="MessageType.VoteRequest"/>: the leader requested this election, so members vote even if they still hear from that
    /// leader.
    /// </summary>
    public bool LeadershipTransfer { get; init; }

    /// <summary>
    /// In an append request without entries: the request only announces the commit index, and needs a response only if it is rejected.
    /// Older nodes that do not know this field always respond.
    /// </summary>
    public bool IsNotice { get; init; }

    /// <summary>
    /// In append and heartbeat responses: the sender's applied index; <c>null</c> if it is not reported, as by older nodes that do not know
    /// this field.
    /// </summary>
    public ulong? Applied { get; init; }

    /// <summary>
    /// In a <see cref="MessageType.SnapshotChunk"/>: the chunk. In a rejected vote: a chunk without data that carries the committed
    /// configuration that excludes the candidate.
    /// </summary>
    public SnapshotChunk? Chunk { get; init; }

    /// <summary>
    /// The Raft group of this message, when groups share a transport. <see cref="SharedTransport"/> sets and reads it; the core ignores it.
    /// </summary>
    public GroupId Group { get; init; }

    /// <summary>
    /// The sender's cluster and storage IDs, as opaque bytes; empty if absent. The node sets and checks them, not the core. A transport may
    /// drop them, and the cluster then detects fewer operator mistakes.
    /// </summary>
    public ReadOnlyMemory<byte> Identity { get; init; }

    /// <summary>
    /// In a <see cref="MessageType.ForwardedProposal"/>: the W3C trace contexts of its commands, as opaque bytes; empty if none is traced.
    /// They never enter the log. A transport may drop them, and the leader then reports no spans for these commands.
    /// </summary>
    public ReadOnlyMemory<byte> TraceContexts { get; init; }

    // The properties below reuse fields that their message types leave zero, so every existing transport carries them.

    /// <summary>
    /// Append and heartbeat responses: for how many microseconds after the request the sender will not help elect another leader.
    /// </summary>
    internal ulong LeasePromise { get => Commit; init => Commit = value; }

    /// <summary>Vote and heartbeat responses: the sender's wall clock in milliseconds since 1970; 0 if absent.</summary>
    internal ulong WallClock { get => RejectHint; init => RejectHint = value; }

    /// <summary>Read index messages with which a leader tests a link between two other members: the far end of the link.</summary>
    internal NodeId LinkTarget { get => new(RejectHint); init => RejectHint = value.Value; }

    /// <summary>Heartbeat responses: 100 minus the sender's <see cref="RaftOptions.Priority"/>.</summary>
    internal ulong PriorityDeficit { get => LogTerm; init => LogTerm = value; }

    /// <summary>
    /// Heartbeat requests: the receiver's rank, from 1, among the leader's successors; 0 if the receiver derives it from IDs.
    /// </summary>
    internal ulong SuccessorRank { get => LogIndex; init => LogIndex = value; }

    /// <summary>
    /// Proposal responses: the sender answers every command of a <see cref="MessageType.ForwardedProposal"/> that has several.
    /// </summary>
    internal bool AcceptsBatches { get => Commit != 0; init => Commit = value ? 1u : 0; }

    internal bool AnnouncesVersion => Type == MessageType.HeartbeatResponse && Term > 0 && !Reject;

    /// <summary>With <see cref="AnnouncesVersion"/>: the highest state machine version that the sender supports.</summary>
    internal ulong SupportedVersion { get => LogIndex + 1; init => LogIndex = value - 1; }

    /// <summary>Total <see cref="Entry.Size"/> of <see cref="Entries"/>, in bytes.</summary>
    public long EntriesSize
    {
        get
        {
            long size = 0;
            foreach (ref readonly Entry entry in Entries.Span)
            {
                size += entry.Size;
            }

            return size;
        }
    }
}
