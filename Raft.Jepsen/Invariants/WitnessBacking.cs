using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Jepsen.Simulation;

namespace Raft.Jepsen.Invariants;

/// <summary>S24: a leader sends a witness only entries that a full voter of each half of the configuration has stored.</summary>
internal sealed class WitnessBacking : ISendObserver
{
    public void OnSending(SimulatedNode node, in Message message)
    {
        if (message is not { Type: MessageType.AppendRequest, Entries.IsEmpty: false } || !node.IsLeader || node.Core!.Term != message.Term
            || !node.Core.Configuration.IsWitness(message.To))
        {
            return;
        }

        ClusterConfiguration members = node.Core.Configuration;
        Dictionary<NodeId, ulong> stored = new() { [node.Id] = node.Core.StableIndex };
        node.Core.VisitProgress(stored, static (stored, peer, match, _, _) => stored[peer] = match);
        ulong last = message.Entries.Span[^1].Index;
        if (!IsBacked(members.Voters) || (members.IsJoint && !IsBacked(members.VotersOutgoing)))
        {
            throw new PropertyViolationException(
                "S24 witness backing", $"leader {node.Id} sends witness {message.To} entry {last}, which a half of {members} lacks");
        }

        bool IsBacked(IReadOnlyList<NodeId> half)
            => half.Any(voter => !members.IsWitness(voter) && stored.GetValueOrDefault(voter) >= last);
    }
}
