using Raft.Core.Consensus;
using Raft.Core.Membership;

namespace Raft.Core.Node;

/// <summary>One thing that waits in a node's mailbox.</summary>
internal readonly record struct NodeInput
{
    public enum InputKind : byte
    {
        Message,
        Proposal,
        Unreachable,
        Gone,
        Transfer,
        Change,
    }

    public InputKind Kind { get; private init; }

    /// <summary>True for what peers or the transport caused, false for calls of this process.</summary>
    public bool IsFromPeer => Kind is InputKind.Message or InputKind.Unreachable or InputKind.Gone;

    public Message Message { get; private init; }

    public ReadOnlyMemory<byte> Command { get; private init; }

    /// <summary>Who waits for the proposal; <c>null</c> when it is forwarded without an answer.</summary>
    public PooledCompletion<ProposalResult>? Proposer { get; private init; }

    /// <summary>The leader may carry the proposal out where this node is not it.</summary>
    public bool MayBeForwarded { get; private init; }

    public TaskCompletionSource? Transferrer { get; private init; }

    public MembershipCall? MembershipCall { get; private init; }

    /// <summary>The peer that is unreachable, that has ended, or that is to lead.</summary>
    public NodeId Peer { get; private init; }

    public static NodeInput OfMessage(in Message message) => new() { Kind = InputKind.Message, Message = message };

    public static NodeInput OfProposal(ReadOnlyMemory<byte> command, PooledCompletion<ProposalResult>? proposer, bool mayBeForwarded = false)
        => new() { Kind = InputKind.Proposal, Command = command, Proposer = proposer, MayBeForwarded = mayBeForwarded };

    public static NodeInput OfTransfer(NodeId target, TaskCompletionSource transferrer)
        => new() { Kind = InputKind.Transfer, Peer = target, Transferrer = transferrer };

    public static NodeInput OfChange(MembershipCall call) => new() { Kind = InputKind.Change, MembershipCall = call };

    public static NodeInput OfUnreachable(NodeId peer) => new() { Kind = InputKind.Unreachable, Peer = peer };

    public static NodeInput OfGone(NodeId peer) => new() { Kind = InputKind.Gone, Peer = peer };
}
