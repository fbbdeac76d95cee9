using Raft.Core.Membership;
using Raft.Core.Node;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>
/// Requests any membership change at any time, and leaves it to the node to refuse one that is unsafe. It stops a node once the cluster
/// and all groups have dropped it.
/// </summary>
internal sealed class NodeMembership(NodeWorld world, NodeCluster cluster, NodeCalls calls)
{
    private const int MaxMembers = 6;
    private const int MaxHosts = 8;

    /// <summary>A change waits for its new voters without a limit, so the operator cancels it.</summary>
    private const long Patience = 10 * NodeWorld.Second;

    private List<ClusterConfiguration> _possible = [cluster.Founders];
    private int _pending;
    private ulong _lastTerm;

    /// <summary>The last configuration that was seen in force everywhere.</summary>
    public ClusterConfiguration Members => _possible[0];

    /// <summary><see cref="Members"/>, and the result of each change that was requested since.</summary>
    public IReadOnlyList<ClusterConfiguration> Possible => _possible;

    public bool IsBusy => _possible.Count > 1;

    /// <summary>How many changes were requested.</summary>
    public int Requests { get; private set; }

    /// <summary>No fault is in effect, so no change may be refused.</summary>
    public bool IsCalm { get; set; }

    /// <summary>Draws a change, and requests it from the leader, if there is one.</summary>
    /// <returns>Whether it was requested.</returns>
    public bool Change()
    {
        if (cluster.Leader?.Process is not { Clock.IsPaused: false } leader)
        {
            return false;
        }

        RaftStatus status = leader.Node.Status;
        ClusterConfiguration current = Settled(status.Configuration);
        for (int attempt = 0; attempt < 10; attempt++)
        {
            ConfigurationChange change = Draw(current);
            if (ConfigurationChanger.Apply(current, change, out ClusterConfiguration next) is null && IsWanted(Settled(next)))
            {
                Request(leader, status, change, Settled(next));
                return true;
            }
        }

        return false;
    }

    /// <summary>Looks at the cluster; for every few ticks.</summary>
    public void Watch()
    {
        if (!IsBusy || _pending > 0 || cluster.Leader?.Process is not { Clock.IsPaused: false } leader)
        {
            return;
        }

        RaftStatus status = leader.Node.Status;
        ClusterConfiguration members = status.Configuration;
        bool isCommitted =
            status.IsReady && status.Term >= _lastTerm && !members.IsJoint && status.CommitIndex >= status.ConfigurationIndex;
        if (isCommitted && (!cluster.Plan.HasGroups || members.Members.All(id => HasAdopted(cluster.Find(id)!.Process, members))))
        {
            Reset(members);
        }
    }

    /// <summary>The cluster has these members, and its terms may restart.</summary>
    public void Reset(ClusterConfiguration members)
    {
        (_possible, _lastTerm) = ([members], 0);
        Array.ForEach([.. cluster.Hosts.Where(host => !members.Contains(host.Id))], cluster.Retire);
    }

    private static ClusterConfiguration Settled(ClusterConfiguration members) =>
        members.IsJoint ? ConfigurationChanger.Leave(members) : members;

    /// <summary>The health check is how an operator learns that the groups have followed.</summary>
    private static bool HasAdopted(RunningNode? process, ClusterConfiguration members) =>
        process is { Clock.IsPaused: false, Health.State: RaftHealthState.Healthy } && process.Node.Status.Configuration.Equals(members);

    private ConfigurationChange Draw(ClusterConfiguration current)
    {
        ConfigurationChange none = ConfigurationChange.Empty;
        (NodeId joiner, NodeId member) = (cluster.NextId, world.Pick(current.Members));
        ConfigurationChange add = cluster.Plan.HasWitnesses && world.OneIn(3) ? none.AddWitness(joiner) : none.AddVoter(joiner);
        return world.Random.Below(10) switch
        {
            < 2 => add.Remove(member),
            2 => add,
            3 => none.AddLearner(joiner),
            < 7 => none.Remove(member),
            7 => none.Remove(member).Remove(world.Pick(current.Members)),
            _ => current.IsVoter(member) ? none.AddLearner(member) : none.AddVoter(member),
        };
    }

    /// <summary>A leader with an old view may list a node that is retired.</summary>
    private bool IsWanted(ClusterConfiguration next) =>
        next.Members.Count <= MaxMembers
        && next.Members.All(id => id == cluster.NextId ? cluster.Hosts.Count < MaxHosts : cluster.Find(id) is not null)
        && next.Voters.Count - (cluster.Plan.HasGroups ? next.Witnesses.Count : 0) >= cluster.Plan.MinVoters
        && 2 * next.Witnesses.Count < next.Voters.Count;

    private void Request(RunningNode leader, RaftStatus status, ConfigurationChange change, ClusterConfiguration next)
    {
        world.Log($"node {status.Id} is asked to {change}");
        if (next.Contains(cluster.NextId))
        {
            cluster.Add(ClusterConfiguration.Empty, next.IsWitness(cluster.NextId)).Start();
        }

        Requests++;
        _possible.Add(next);
        _lastTerm = Math.Max(_lastTerm, status.Term);
        calls.Track("a membership change", leader, ChangeAsync(leader, change, status.ConfigurationIndex, next));
    }

    private async Task ChangeAsync(RunningNode leader, ConfigurationChange change, ulong expectedIndex, ClusterConfiguration next)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMicroseconds(Patience), leader.Clock);
        _pending++;
        try
        {
            ClusterConfiguration result = await leader.Node.ChangeMembershipAsync(change, expectedIndex, timeout.Token);
            world.Count(NodeOccurrence.MembersChanged);
            world.Log($"the members are {result}");
            if (!result.Equals(next))
            {
                world.Violate("N3 true outcomes", $"the change '{change}' ended with the members {result}");
            }
        }
        catch (Exception error)
            when (error
                    is NotLeaderException
                        or MembershipChangeException
                        or OutcomeUnknownException
                        or RaftStoppedException
                        or OperationCanceledException
            )
        {
            world.Count(NodeOccurrence.MembersNotChanged);
            world.Log($"no change of members: {error.Message}");
            if (IsCalm)
            {
                world.Violate("N8 known outcomes", $"without a fault, the change '{change}' ended with: {error.Message}");
            }
        }
        finally
        {
            _pending--;
        }
    }
}
