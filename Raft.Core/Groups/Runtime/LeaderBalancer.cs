using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace Raft.Core.Groups.Runtime;

/// <summary>Carries out the plans of <see cref="BalancePlanner"/>. A node's replicas show it the leaders of all groups.</summary>
internal sealed class LeaderBalancer(GroupEnvironment shared, GroupSupervisor supervisor)
{
    private readonly BalancePlanner _planner = new(shared.NodeOptions.Id);
    private Dictionary<GroupId, ulong> _committedLastRound = [];

    public Task RunOnceAsync(CancellationToken stop)
    {
        Dictionary<GroupId, NodeId> leaders = [];
        List<(GroupReplica Replica, RaftStatus Status)> led = [];
        foreach (GroupReplica replica in supervisor.Replicas)
        {
            if (replica is { IsRemoved: false, Group.Raft.Status: { Leader.IsNone: false, IsStopped: false } status })
            {
                leaders[replica.Id] = status.Leader;
                if (status.Role == Role.Leader)
                {
                    led.Add((replica, status));
                }
            }
        }

        Dictionary<GroupId, ulong> committed = _committedLastRound;
        _committedLastRound = led.ToDictionary(static group => group.Replica.Id, static group => group.Status.CommitIndex);
        List<Task> transfers = [];
        foreach (NodeId target in _planner.Plan(leaders, Candidates(led.Select(static group => group.Status))))
        {
            // A group that has just moved is left alone, so that the other nodes see where it is.
            int found = led.FindIndex(group =>
                group.Status.LeadingFor >= shared.Setup.ElectionTimeout
                && CanTakeOver(group.Status, target, committed.GetValueOrDefault(group.Replica.Id, group.Status.CommitIndex))
            );
            if (found >= 0)
            {
                transfers.Add(TransferAsync(led[found].Replica, target, stop));
                led.RemoveAt(found);
            }
        }

        return Task.WhenAll(transfers);
    }

    private NodeId[] Candidates(IEnumerable<RaftStatus> led)
    {
        Dictionary<NodeId, int> priorities = new() { [shared.NodeOptions.Id] = shared.NodeOptions.Raft.Priority };
        foreach (RaftStatus status in led)
        {
            foreach (PeerStatus peer in status.Peers.Where(peer => IsFit(status, peer)))
            {
                // A group reports the highest priority until the peer's first heartbeat response.
                priorities[peer.Id] = Math.Min(peer.Priority, priorities.GetValueOrDefault(peer.Id, int.MaxValue));
            }
        }

        NodeId[] voters = [.. shared.Catalog.Voters.Where(priorities.ContainsKey)];
        int highest = voters.Select(voter => priorities[voter]).DefaultIfEmpty().Max();
        return [.. voters.Where(voter => priorities[voter] == highest)];
    }

    /// <summary>A transfer holds up the group's writes until the target has the log. A few large entries can take long.</summary>
    private bool CanTakeOver(RaftStatus group, NodeId target, ulong committedLastRound) =>
        group.Peers.Any(peer => peer.Id == target && peer.Match >= committedLastRound && IsFit(group, peer));

    private bool IsFit(RaftStatus group, PeerStatus peer) =>
        peer.SinceContact < shared.Setup.ElectionTimeout / 2
        && peer.Match > 0
        && (peer.Applied ?? peer.Match) + shared.NodeOptions.Raft.PromotionLag >= group.CommitIndex
        && group.Configuration.IsFullVoter(peer.Id)
        && !group.RejoiningMembers.Contains(peer.Id)
        && !group.DivergedMembers.Contains(peer.Id);

    private static async Task TransferAsync(GroupReplica replica, NodeId target, CancellationToken stop)
    {
        try
        {
            await replica.Group!.Raft.TransferLeadershipAsync(target, stop).ConfigureAwait(false);
        }
        catch (Exception reason) when (reason is NotLeaderException or LeadershipTransferException or RaftStoppedException)
        {
            replica.Logger.LeaderNotMoved(target, reason.Message);
        }
    }
}
