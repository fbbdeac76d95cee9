using System.Collections.Concurrent;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node;

namespace Raft.Core.Groups.Runtime;

/// <summary>Gives the groups that this node leads the members of the cluster.</summary>
internal sealed class MembershipFollower(GroupEnvironment shared, GroupSupervisor supervisor)
{
    private const int ChangesAtOnce = 16;

    /// <summary>After so many election timeouts a change gives way to others. New voters stay learners, and keep catching up.</summary>
    private const int TimeoutsPerChange = 10;

    private IRaft Cluster => shared.Setup.CatalogNode;

    public Task RunOnceAsync(CancellationToken stop)
    {
        ClusterConfiguration members = Cluster.Status.Configuration;
        IEnumerable<GroupReplica> differing = supervisor.Replicas.Where(replica =>
            replica.Group?.Raft.Status is { Role: Role.Leader } status && !GroupMembers.Match(status.Configuration, members)
        );
        var waiting = new ConcurrentQueue<GroupReplica>(differing);
        return Task.WhenAll(Enumerable.Range(0, Math.Min(ChangesAtOnce, waiting.Count)).Select(_ => FollowEachAsync(waiting, stop)));
    }

    private async Task FollowEachAsync(ConcurrentQueue<GroupReplica> waiting, CancellationToken stop)
    {
        while (waiting.TryDequeue(out GroupReplica? replica))
        {
            await FollowAsync(replica, stop).ConfigureAwait(false);
        }
    }

    private async ValueTask FollowAsync(GroupReplica replica, CancellationToken stop)
    {
        using var timeout = new CancellationTokenSource(shared.Setup.ElectionTimeout * TimeoutsPerChange, shared.Setup.Time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
        try
        {
            await ChangeAsync(replica, end.Token).ConfigureAwait(false);
        }
        catch (Exception reason)
            when (reason
                    is NotLeaderException
                        or MembershipChangeException
                        or OutcomeUnknownException
                        or ProposalDroppedException
                        or RaftStoppedException
                || (reason is OperationCanceledException && !stop.IsCancellationRequested)
            )
        {
            replica.Logger.MembersNotChanged(reason.Message);
        }
    }

    /// <summary>A removed node learns of no later change, so it leaves the group to a member if one can lead it.</summary>
    private async Task<bool> TryHandOverAsync(GroupReplica replica, ClusterConfiguration cluster, CancellationToken cancellationToken)
    {
        IRaft group = replica.Group!.Raft;
        if (FindSuccessor(group.Status, cluster) is not { } successor)
        {
            return false;
        }

        try
        {
            await group.TransferLeadershipAsync(successor.Id, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (LeadershipTransferException reason)
        {
            replica.Logger.LeaderNotMoved(successor.Id, reason.Message);
            return false;
        }
    }

    private PeerStatus? FindSuccessor(RaftStatus group, ClusterConfiguration cluster) =>
        group.Peers.FirstOrDefault(peer =>
            cluster.Contains(peer.Id)
            && group.Configuration.Voters.Contains(peer.Id)
            && peer.SinceContact < shared.Setup.ElectionTimeout / 2
            && peer.Match >= group.CommitIndex
            && !group.RejoiningMembers.Contains(peer.Id)
            && !group.DivergedMembers.Contains(peer.Id)
        );

    /// <summary>The group is read first and the cluster second, so that an old view of the cluster cannot revert a newer change.</summary>
    private async Task ChangeAsync(GroupReplica replica, CancellationToken cancellationToken)
    {
        IRaft group = replica.Group!.Raft;
        RaftStatus before = group.Status;

        // A removed node cannot read any more. A group that it still leads has adopted nothing newer than its removal.
        if (!Cluster.Status.IsRemoved)
        {
            await Cluster.ReadBarrierAsync(ReadConsistency.Linearizable, cancellationToken).ConfigureAwait(false);
        }

        RaftStatus cluster = Cluster.Status;
        if (cluster.IsRemoved && await TryHandOverAsync(replica, cluster.Configuration, cancellationToken).ConfigureAwait(false))
        {
            return;
        }

        // The notice of a removal can carry a joint configuration, whose end the removed node never sees.
        bool isSettled = cluster.IsRemoved || (!cluster.Configuration.IsJoint && cluster.ConfigurationIndex <= cluster.CommitIndex);
        if (isSettled && GroupMembers.Difference(before.Configuration, cluster.Configuration) is { Operations.Count: > 0 } change)
        {
            await group.ChangeMembershipAsync(change, before.ConfigurationIndex, cancellationToken).ConfigureAwait(false);
        }
    }
}
