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
    /// <see cref="MessageType.PreVoteResponse"/> repeats it; a refusal carries the refuser's own term, so that the sender learns a higher one.
    /// A <see cref="MessageType.ForwardedProposal"/> has no term.
    /// </summary>
    public ulong Term { get; init; }

    /// <summary>
    /// Index of a log position. Append request: the entry before <see cref="Entries"/>. Vote requests: the candidate's last entry. TimeoutNow
    /// request: the leader's last entry. Append response: the last entry known to match, or the refused <c>prevLogIndex</c> when <see cref="Reject"/> is
    /// set. Refused vote: index of the committed configuration that the asker has no place in, or 0. Snapshot response: last entry of the snapshot. ReadIndex
    /// response: the read index. Proposal response: index of the command's entry, if it was carried out. Refused heartbeat: the commit
    /// index that lies beyond the sender's log, which proves that it lost entries.
    /// </summary>
    public ulong LogIndex { get; init; }

    /// <summary>
    /// Term of the entry at <see cref="LogIndex"/>; in a refused append response, of the entry at <see cref="RejectHint"/>. Refused vote: the term that the asker
    /// campaigned in, so that the refusal is not taken for one of a later campaign. Forwarded proposal: the term of the leader that it is
    /// for.
    /// </summary>
    public ulong LogTerm { get; init; }

    /// <summary>The leader's commit index; in a heartbeat at most what the receiver is known to hold.</summary>
    public ulong Commit { get; init; }

    /// <summary>
    /// Consecutive entries, the first one behind <see cref="LogIndex"/>; or the commands of a forwarded proposal, or the reply to it, without term and index.
    /// </summary>
    public ReadOnlyMemory<Entry> Entries { get; init; }

    /// <summary>The request was refused. In a heartbeat request: the receiver lost data and is not readmitted yet.</summary>
    public bool Reject { get; init; }

    /// <summary>
    /// In a refused append response: the highest index at which the follower's log may match the leader's. In a snapshot response: the offset in bytes from
    /// which on the receiver needs more. In a refused proposal response: the <see cref="ProposalStatus"/> of a command that was certainly not carried out, else 0.
    /// </summary>
    public ulong RejectHint { get; init; }

    /// <summary>
    /// Append and heartbeat messages: number of the newest read round that this message asks for or confirms; 0 when there is none. ReadIndex messages, and
    /// forwarded proposals that want an answer, and the answers: the asker's own number, which counts up by one for each command.
    /// </summary>
    public ulong ReadContext { get; init; }

    /// <summary>
    /// In a <see cref="MessageType.VoteRequest"/>: the leader itself asked for the election, so members that still hear from it vote all the same.
    /// </summary>
    public bool LeadershipTransfer { get; init; }

    /// <summary>
    /// In an append request without entries: it only tells the commit index, and is answered only when it is refused. Nodes that do not know this field answer.
    /// </summary>
    public bool IsNotice { get; init; }

    /// <summary>
    /// In append and heartbeat responses: how far the sender's state machine has come; <c>null</c> when it does not say, as nodes that do not know this field.
    /// </summary>
    public ulong? Applied { get; init; }

    /// <summary>
    /// In a <see cref="MessageType.SnapshotChunk"/>: the piece. Refused vote: without data, the committed configuration that the asker has no place in.
    /// </summary>
    public SnapshotChunk? Chunk { get; init; }

    /// <summary>Which of the groups that share a transport it belongs to. The core does not look at it: <see cref="SharedTransport"/> writes and reads it.</summary>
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
    /// Append and heartbeat responses: for how many microseconds after the request the sender helps elect no other leader.
    /// </summary>
    internal ulong LeasePromise { get => Commit; init => Commit = value; }

    /// <summary>Vote and heartbeat responses: the sender's wall clock in milliseconds since 1970; 0 if absent.</summary>
    internal ulong WallClock { get => RejectHint; init => RejectHint = value; }

    /// <summary>Read index messages with which a leader tests a link between two other members: the far end of the link.</summary>
    internal NodeId LinkTarget { get => new(RejectHint); init => RejectHint = value.Value; }

    /// <summary>Heartbeat responses: 100 minus the sender's <see cref="RaftOptions.Priority"/>.</summary>
    internal ulong PriorityDeficit { get => LogTerm; init => LogTerm = value; }

    /// <summary>
    /// Heartbeat requests: the receiver's place, from 1, among the leader's successors; 0 if the receiver derives it from IDs.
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
