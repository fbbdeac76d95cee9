using Raft.Core.Membership;
using Raft.Core.Node;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>Replaces one member by a new one in a single change, and asks each new leader again until that is committed.</summary>
internal sealed class NodeReplacer(NodeWorld world, NodeCluster cluster)
{
    private (NodeHost Old, NodeHost New)? _replacement;
    private (Task Call, RunningNode Leader)? _attempt;

    public bool IsBusy => _replacement is not null;

    public void Begin(NodeHost old)
    {
        NodeHost joining = cluster.Add(ClusterConfiguration.Empty);
        world.Log($"node {joining.Id} replaces node {old.Id}");
        _replacement = (old, joining);
        joining.Start();
    }

    /// <summary>For every few ticks.</summary>
    public void Continue()
    {
        if (_replacement is not var (old, joining) || cluster.Leader?.Process is not { Clock.IsPaused: false } leader)
        {
            return;
        }

        RaftStatus status = leader.Node.Status;
        if (!status.Configuration.Contains(old.Id) && status.CommitIndex >= status.ConfigurationIndex)
        {
            world.Count(NodeOccurrence.MemberReplaced);
            cluster.Retire(old);
            _replacement = null;
        }
        else if (_attempt is not { Call.IsCompleted: false } attempt || attempt.Leader != leader)
        {
            _attempt = (ChangeAsync(leader.Node, ConfigurationChange.Empty.AddVoter(joining.Id).Remove(old.Id)), leader);
        }
    }

    private async Task ChangeAsync(RaftNode leader, ConfigurationChange change)
    {
        try
        {
            await leader.ChangeMembershipAsync(change);
        }
        catch (Exception error)
            when (error is NotLeaderException or MembershipChangeException or OutcomeUnknownException or RaftStoppedException)
        {
            world.Log($"no change of members: {error.Message}");
        }
    }
}
