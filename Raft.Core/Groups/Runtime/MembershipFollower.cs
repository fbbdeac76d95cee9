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
            await ChangeAsync(replica.Group!.Raft, end.Token).ConfigureAwait(false);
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

    /// <summary>The group is read first and the cluster second, so that an old view of the cluster cannot revert a newer change.</summary>
    private async Task ChangeAsync(IRaft group, CancellationToken cancellationToken)
    {
        RaftStatus before = group.Status;

        // A removed node cannot read any more. A group that it still leads has adopted nothing newer than its removal.
        if (!Cluster.Status.IsRemoved)
        {
            await Cluster.ReadBarrierAsync(ReadConsistency.Linearizable, cancellationToken).ConfigureAwait(false);
        }

        RaftStatus cluster = Cluster.Status;
        bool isSettled = !cluster.Configuration.IsJoint && (cluster.IsRemoved || cluster.ConfigurationIndex <= cluster.CommitIndex);
        if (isSettled && GroupMembers.Difference(before.Configuration, cluster.Configuration) is { Operations.Count: > 0 } change)
        {
            await group.ChangeMembershipAsync(change, before.ConfigurationIndex, cancellationToken).ConfigureAwait(false);
        }
    }
}
