using Raft.Core.Groups;
using Raft.Core.Membership;
using Raft.Core.Node.Recovery;
using Raft.Core.Storage;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>Restores one node by mistake, loses a majority of the disks, and restores or recovers the cluster as the manual says.</summary>
internal sealed class DisasterOperator(
    NodeWorld world,
    NodeCluster cluster,
    NodeFaults faults,
    NodeMembership membership,
    TolerableLoss loss,
    BackupOperator backups,
    GroupOperator groups
)
{
    /// <summary>What the running cluster was restored from.</summary>
    private (byte[] File, ClusterConfiguration Members)? _origin;

    /// <summary>Every member has stored every other's ID since the last loss or change, so any loss is detectable.</summary>
    private bool _isSettled;

    /// <summary>What the operator does next about a foreign node or a lost majority.</summary>
    private Action? _repair;

    /// <summary>The cluster is promised to survive no further loss or change before the repair.</summary>
    public bool IsRepairDue => _repair is not null;

    private bool IsKeptBackupRestored => _origin?.File == backups.Kept!.File;

    public void OnLoss() => _isSettled = false;

    /// <summary>For every few ticks. A node that never gets a cluster ID must not keep the operator from acting.</summary>
    public void Watch() =>
        _isSettled = !membership.IsBusy && !IsRepairDue && (_isSettled || (cluster.IsHealthy && cluster.Hosts.All(IsSettled)));

    public void Act()
    {
        NodeHost host = world.Pick(cluster.Hosts);
        bool mayAct = _isSettled && !membership.IsBusy;
        if (mayAct && world.OneIn(4) && cluster.Plan.Founding != Founding.Bootstrap)
        {
            LoseMajority(world.OneIn(2) ? BeginChange() ?? host : InterruptCreations(host));
        }
        else if (!mayAct || backups.Kept is null)
        {
            backups.BackUp(cluster.PickProcess());
        }
        else if (IsKeptBackupRestored ? !world.OneIn(3) : world.OneIn(2))
        {
            RestoreAll();
        }
        else if (loss.Allows(host))
        {
            RestoreOne(host);
        }
    }

    /// <summary>Does what the messages of the nodes say.</summary>
    public void Repair()
    {
        Action? repair = _repair;
        _repair = null;
        repair?.Invoke();
    }

    private bool IsSettled(NodeHost host) =>
        host.Disk.IsIdle
        && host.Process!.HealthySince < world.Now - ((host.Process.Node.Status.ClusterIdentity != 0 ? 1 : 5) * NodeWorld.Second);

    /// <summary>Returns the leader at the moment when its configuration is joint; <c>null</c> if it does not come to that.</summary>
    private NodeHost? BeginChange()
    {
        NodeHost? leader = cluster.Leader;
        return membership.Change() && world.Run(NodeWorld.Second, () => leader!.Process?.Node.Status.Configuration.IsJoint == true)
            ? leader
            : null;
    }

    /// <summary>The host may be left with a catalog that lists groups of which it has nothing.</summary>
    private NodeHost InterruptCreations(NodeHost host)
    {
        if (cluster.Plan.HasGroups && !host.IsWitness)
        {
            groups.CreateEach(host);
            world.Run(world.Random.Between(0, 20 * NodeWorld.Millisecond));
            Restart(host);
        }

        return host;
    }

    /// <summary>The survivor is a founder that stores commands, so the wiped nodes found no new cluster while it is out of reach.</summary>
    private void LoseMajority(NodeHost survivor)
    {
        if (survivor.IsWitness || survivor.IsRetired || !cluster.Founders.Contains(survivor.Id))
        {
            return;
        }

        world.Count(NodeOccurrence.MajorityLost);
        world.Log($"all nodes but {survivor.Id} are wiped");
        faults.Partition(survivor, world.Random.Between(0, 4 * NodeWorld.Second));
        foreach (NodeHost host in cluster.Hosts.Where(host => host != survivor))
        {
            host.Wipe();
            Restart(host);
        }

        RepairLater(backups.Kept is not null && world.OneIn(3) ? RestoreAll : () => Recover(survivor), seconds: 5);
    }

    private void Restart(NodeHost host) => faults.Crash(host, world.Random.Between(100_000, NodeWorld.Second));

    private void RestoreOne(NodeHost host)
    {
        world.Count(NodeOccurrence.RestoreOnOneNode);
        backups.Restore(host, membership.Members);
        Restart(host);

        // Equal backups and node IDs give the same cluster ID, and the node then rejoins like a wiped one.
        host.IsForeign =
            _origin is not (byte[] file, ClusterConfiguration members)
            || !file.SequenceEqual(backups.Kept!.File)
            || !members.Members.SequenceEqual(membership.Members.Members);
        RepairLater(() => WipeIfForeign(host), world.Random.Between(3, 15));
    }

    private void WipeIfForeign(NodeHost host)
    {
        if (host.IsForeign)
        {
            host.Wipe();
            Restart(host);
        }
    }

    private void RepairLater(Action repair, long seconds)
    {
        (_repair, _isSettled) = (repair, false);
        world.In(seconds * NodeWorld.Second, Repair);
    }

    private void RestoreAll()
    {
        world.Count(IsKeptBackupRestored ? NodeOccurrence.SameBackupRestoredAgain : NodeOccurrence.RestoreOnAllNodes);
        if (cluster.Plan.HasGroups)
        {
            world.Count(NodeOccurrence.GroupsRestored);
        }

        membership.Reset(membership.Members);
        foreach (NodeHost host in cluster.Hosts)
        {
            backups.Restore(host, membership.Members);
            Restart(host);
        }

        Rewind(backups.Kept!.Content);
        _origin = (backups.Kept.File, membership.Members);
        backups.Kept = world.OneIn(3) ? null : backups.Kept;
    }

    /// <summary>What the survivor has applied must survive. The other members get it from there.</summary>
    private void Recover(NodeHost survivor)
    {
        Dictionary<GroupId, int> applied = (survivor.Process?.Replicas ?? []).ToDictionary(
            static replica => replica.Ledger.Group,
            static replica => replica.Count
        );
        Restart(survivor);
        foreach (NodeHost host in cluster.Hosts.Where(host => host != survivor))
        {
            Restart(host);

            // A node without a log may keep what it heard before the recovery.
            if (cluster.Plan.HasGroups || host.Disk.Recovered.LastIndex > 0 || world.OneIn(2))
            {
                host.Wipe();
            }
        }

        survivor.Disk.Prepare(storage => RecoverAsync(survivor, storage));
        Rewind(new KeptState(groups.Kept.Where(group => applied.ContainsKey(group.Value)).ToDictionary(), applied));
        foreach (CommandLedger ledger in cluster.Ledgers)
        {
            ledger.ForgetRefusals();
            ledger.ForgetSessions();
        }

        (backups.Kept, _origin) = (null, null);
    }

    private Task RecoverAsync(NodeHost survivor, IRaftStorage storage)
    {
        QuorumRecoveryPlan plan = QuorumRecovery.Plan(storage, survivor.Id, new ClusterConfiguration([survivor.Id]));
        ClusterConfiguration members = WithoutRetired(plan.NonJoint);
        if (!members.IsVoter(survivor.Id))
        {
            members = new ClusterConfiguration(
                [.. members.Voters, survivor.Id],
                learners: members.Learners.Except([survivor.Id]),
                witnesses: members.Witnesses
            );
        }

        world.Count(cluster.Plan.HasGroups ? NodeOccurrence.GroupsRecovered : NodeOccurrence.QuorumRecovered);
        if (plan.Before.IsJoint)
        {
            world.Count(NodeOccurrence.JointConfigurationUndone);
        }

        world.Log($"node {survivor.Id} is recovered from the members {plan.Before} to {members}");
        membership.Reset(members);
        return cluster.Plan.HasGroups
            ? GroupRecovery.RecoverAsync(
                storage,
                new SimulatedGroupStorage(world, survivor, clock: null),
                survivor.Id,
                members,
                allowOthers: true
            )
            : QuorumRecovery.RecoverAsync(storage, survivor.Id, members, allowOthers: true);
    }

    /// <summary>A survivor that has missed a change still lists nodes that no longer exist.</summary>
    private ClusterConfiguration WithoutRetired(ClusterConfiguration members)
    {
        NodeId[] hosts = [.. cluster.Hosts.Select(static host => host.Id)];
        return new ClusterConfiguration(
            members.Voters.Intersect(hosts),
            learners: members.Learners.Intersect(hosts),
            witnesses: members.Witnesses.Intersect(hosts)
        );
    }

    private void Rewind(KeptState kept)
    {
        _isSettled = false;
        cluster.Rewinds++;
        groups.Rewind(kept.Groups);
        foreach (CommandLedger ledger in cluster.Ledgers)
        {
            ledger.Rewind(kept.Commands.GetValueOrDefault(ledger.Group));

            // A restore skips the indexes of the backup's own history, but not those of another restore.
            if (cluster.Rewinds > 1)
            {
                ledger.ForgetSessions();
            }
        }
    }
}
