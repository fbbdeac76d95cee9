using Raft.Core.Consensus;
using Raft.Core.Groups;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Identity;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>Checks that a message rests on what its sender knows. Other safeguards would hide most of these faults from clients.</summary>
internal sealed class PromiseChecks
{
    private const string Property = "N20 founded messages";

    private readonly NodeWorld _world;
    private readonly NodeCluster _cluster;

    /// <summary>The highest index that each member has acknowledged. No member stands for all that store commands.</summary>
    private readonly Dictionary<(GroupId Group, ulong Term, NodeId Member), ulong> _acknowledged = [];

    /// <summary>The voter's node, if it was rejoining when the candidate first asked.</summary>
    private readonly Dictionary<(GroupId Group, ulong Term, NodeId Candidate, NodeId Voter), IRaft?> _rejoining = [];

    /// <summary>The asked node's disk, if it had a history when a founder first asked. A shared transport delays the answer.</summary>
    private readonly Dictionary<(GroupId Group, NodeId Founder, NodeId Asked, ulong Token), NodeDisk?> _histories = [];

    public PromiseChecks(NodeWorld world, NodeCluster cluster)
    {
        (_world, _cluster) = (world, cluster);
        cluster.Network.Sent += OnSent;
    }

    private void OnSent(Message message)
    {
        switch (message)
        {
            case { Type: MessageType.AppendResponse, Reject: false }:
                OnAcknowledged(message, message.From);
                OnAcknowledged(message, _cluster.Find(message.From) is { IsWitness: true } ? message.From : NodeId.None);
                break;
            case { Type: MessageType.TimeoutNowRequest } when AcknowledgedBy(message.To, message) < message.LogIndex:
                _world.Violate(Property, $"node {message.To} is asked to lead before it has acknowledged index {message.LogIndex}");
                break;
            case { Type: MessageType.AppendRequest, Entries.IsEmpty: false } when _cluster.Find(message.To) is { IsWitness: true }:
                RequireStored(message, message.Entries.Span[^1].Index);
                break;
            case { Type: MessageType.PreVoteRequest or MessageType.VoteRequest }:
                _rejoining.TryAdd((message.Group, message.Term, message.From, message.To), RejoiningNode(message.To, message.Group));
                break;
            case { Type: MessageType.PreVoteResponse or MessageType.VoteResponse, Reject: false }:
                RequireAdmitted(message);
                break;
            case { Type: MessageType.HeartbeatResponse, Term: 0, LogIndex: FounderPoll.Question }:
                OnQuestion(message);
                break;
            case { Type: MessageType.HeartbeatResponse, Term: 0, LogIndex: FounderPoll.NoHistory } when HadHistory(message):
                _world.Violate(Property, $"node {message.From} tells a founder that it has no history");
                break;
            default:
                break;
        }
    }

    private ulong AcknowledgedBy(NodeId member, in Message message) =>
        _acknowledged.GetValueOrDefault((message.Group, message.Term, member));

    private void OnAcknowledged(in Message response, NodeId member) =>
        _acknowledged[(response.Group, response.Term, member)] = Math.Max(AcknowledgedBy(member, response), response.LogIndex);

    private void OnQuestion(in Message question) =>
        _histories.TryAdd(
            (question.Group, question.From, question.To, question.LogTerm),
            _cluster.Find(question.To)?.DiskOf(question.Group) is { Recovered.LastIndex: > 1 } disk ? disk : null
        );

    private bool HadHistory(in Message answer) =>
        _histories.GetValueOrDefault((answer.Group, answer.To, answer.From, answer.LogTerm)) is { } disk
        && disk == _cluster.Find(answer.From)?.DiskOf(answer.Group);

    private ulong StoredBySender(in Message message) => _cluster.Find(message.From)?.DiskOf(message.Group)?.Recovered.LastIndex ?? 0;

    /// <summary>A witness with a longer log than every node that may lead would refuse its vote to all of them.</summary>
    private void RequireStored(in Message append, ulong index)
    {
        if (AcknowledgedBy(NodeId.None, append) < index && StoredBySender(append) < index)
        {
            _world.Violate("N13 witnesses", $"witness {append.To} is sent index {index}, which no other member has stored");
        }
    }

    private void RequireAdmitted(in Message vote)
    {
        if (
            _rejoining.GetValueOrDefault((vote.Group, vote.Term, vote.To, vote.From)) is { } node
            && node == RejoiningNode(vote.From, vote.Group)
        )
        {
            _world.Violate(Property, $"node {vote.From} votes in group {vote.Group} before it is readmitted");
        }
    }

    private IRaft? RejoiningNode(NodeId id, GroupId group) =>
        _cluster.Find(id)?.Process?.NodeOf(group) is { Status.IsRejoining: true } node ? node : null;
}
