using Raft.Core.Consensus;
using Raft.Core.Log;
using Raft.Core.Membership;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>Checks what witnesses send and get, and notes who campaigns.</summary>
internal sealed class MessageChecks
{
    private readonly NodeWorld _world;
    private readonly NodeCluster _cluster;

    public MessageChecks(NodeWorld world, NodeCluster cluster)
    {
        (_world, _cluster) = (world, cluster);
        cluster.Network.Sent += OnSent;
    }

    /// <summary>When each node first asked for votes in the cluster's own group, since this was cleared. Transfers do not count.</summary>
    public Dictionary<NodeId, long> Campaigns { get; } = [];

    /// <summary>The last vote that was granted in the cluster's own group.</summary>
    public (NodeId Voter, NodeId Candidate)? LastVote { get; set; }

    /// <summary>No fault is in effect, so in no group may a node campaign by itself.</summary>
    public bool IsCalm { get; set; }

    private static bool HasState(in Message message)
    {
        foreach (ref readonly Entry entry in message.Entries.Span)
        {
            if (message.Type == MessageType.AppendRequest && entry.Type == EntryType.Command)
            {
                return true;
            }
        }

        return message is { Type: MessageType.SnapshotChunk, Chunk.Data.IsEmpty: false };
    }

    private void OnSent(Message message)
    {
        if (message is { Type: MessageType.PreVoteRequest or MessageType.VoteRequest, LeadershipTransfer: false })
        {
            OnCampaign(message);
        }
        else if (message is { Type: MessageType.VoteResponse, Reject: false, Group.IsDefault: true })
        {
            LastVote = (message.From, message.To);
        }

        if (!_cluster.Plan.HasWitnesses)
        {
            return;
        }

        bool seeksToLead = message.Type is MessageType.VoteRequest or MessageType.AppendRequest or MessageType.HeartbeatRequest;
        if (seeksToLead && _cluster.Find(message.From) is { IsWitness: true })
        {
            _world.Violate("N13 witnesses", $"witness {message.From} sends a {message.Type}");
        }

        if (_cluster.Find(message.To) is { IsWitness: true } && (HasState(message) || message.Type == MessageType.TimeoutNowRequest))
        {
            _world.Violate("N13 witnesses", $"witness {message.To} is sent commands, state or the leadership in a {message.Type}");
        }
    }

    private void OnCampaign(in Message message)
    {
        if (message.Group.IsDefault)
        {
            Campaigns.TryAdd(message.From, _world.Now);
        }

        if (IsCalm)
        {
            _world.Violate("N11 elections", $"without a fault, node {message.From} campaigns in group {message.Group}");
        }
    }
}
