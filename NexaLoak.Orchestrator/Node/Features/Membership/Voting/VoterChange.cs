using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Membership.Voting;

/// <summary>One change of the members. With neither server, it only makes one of two voters the standby.</summary>
/// <param name="Comes">Who is to vote; <c>null</c> for nobody.</param>
/// <param name="Goes">Who is to vote no more; <c>null</c> for nobody.</param>
internal sealed record VoterChange(FleetNode? Comes, FleetNode? Goes)
{
    /// <summary>What Raft has to change. It is one change, so the fleet does not pass through a configuration of two voters.</summary>
    /// <param name="members">The Raft IDs of the voters and the standby before the change.</param>
    /// <param name="leader">The leader's status.</param>
    /// <param name="allowsStandby">Whether only the leader votes if two members remain.</param>
    public ConfigurationChange ToSteps(ImmutableSortedSet<ulong> members, RaftStatus leader, bool allowsStandby)
    {
        ClusterConfiguration current = leader.Configuration;
        ConfigurationChange steps = Goes is null ? ConfigurationChange.Empty : ConfigurationChange.Empty.Remove(new NodeId(Goes.RaftId));
        members = Goes is null ? members : members.Remove(Goes.RaftId);
        members = Comes is null ? members : members.Add(Comes.RaftId);
        bool isPair = allowsStandby && members.Count == 2;
        IEnumerable<NodeId> others = members.Remove(leader.Id.Value).Select(id => new NodeId(id));
        foreach (NodeId id in others.Except(isPair ? current.Learners : current.Voters))
        {
            string? address = id.Value == Comes?.RaftId ? $"https://{RaftPlace.Of(Comes, current)}" : null;
            steps = isPair ? steps.AddLearner(id, address) : steps.AddVoter(id, address);
        }

        return steps;
    }
}
