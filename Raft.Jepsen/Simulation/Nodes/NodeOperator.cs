using Raft.Core.Node;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>Changes members, wipes disks, moves leaders and manages groups, without waiting for faults or earlier actions.</summary>
internal sealed class NodeOperator
{
    /// <summary>An election timeout, and as much for each of two transfers that may replace it.</summary>
    private const long TransferLimit = 3 * NodePlan.MaxElectionTimeout;

    private readonly NodeWorld _world;
    private readonly NodeCluster _cluster;
    private readonly NodeFaults _faults;
    private readonly NodeCalls _calls;
    private readonly TolerableLoss _loss;

    public NodeOperator(NodeWorld world, NodeCluster cluster, NodeFaults faults, NodeCalls calls)
    {
        (_world, _cluster, _faults, _calls) = (world, cluster, faults, calls);
        Membership = new NodeMembership(world, cluster, calls);
        Groups = new GroupOperator(world, cluster, calls, Membership);
        _loss = new TolerableLoss(cluster, Membership);
        Backups = new BackupOperator(world, cluster, calls, Groups);
        Disasters = new DisasterOperator(world, cluster, faults, Membership, _loss, Backups, Groups);
    }

    public NodeMembership Membership { get; }

    public GroupOperator Groups { get; }

    public BackupOperator Backups { get; }

    public DisasterOperator Disasters { get; }

    /// <summary>Looks at the cluster; for every few ticks.</summary>
    public void Watch()
    {
        Membership.Watch();
        Disasters.Watch();
    }

    /// <summary>Does one thing, and in half of the cases another within moments.</summary>
    public void Act()
    {
        bool hasWiped = false;
        do
        {
            switch (_world.Random.Below(_cluster.Plan.HasGroups ? 16 : 11))
            {
                case < 3 when !Disasters.IsRepairDue:
                    hasWiped |= Wipe(_world.Pick(_cluster.Hosts));
                    break;
                case < 5 when !Disasters.IsRepairDue:
                    ChangeMembers(hasWiped);
                    break;
                case < 6:
                    Transfer();
                    break;
                case < 10:
                    Disasters.Act();
                    break;
                case 10:
                    Backups.RequestSnapshot();
                    break;
                default:
                    Groups.Act();
                    break;
            }

            _world.Run(_world.Random.Wait(_world.Pick([1, 200]) * NodeWorld.Millisecond));
        } while (_world.OneIn(2));
    }

    /// <summary>Wipes the disk, if the cluster must survive that.</summary>
    public bool TryWipe(NodeHost host)
    {
        if (host.IsRetired || !_loss.Allows(host))
        {
            return false;
        }

        _world.Count(Membership.IsBusy ? NodeOccurrence.WipeDuringChange : NodeOccurrence.WipedDisk);
        _world.Log($"node {host.Id} is wiped");
        Disasters.OnLoss();
        host.Wipe();
        _faults.Crash(host, _world.Random.Between(100_000, NodeWorld.Second));
        return true;
    }

    private void ChangeMembers(bool hasWiped)
    {
        if (Membership.Change() && hasWiped)
        {
            _world.Count(NodeOccurrence.ChangeAfterWipe);
        }
    }

    /// <summary>
    /// In a third of the cases at the worst moment: another member lags, and the leader is cut off when the wiped node returns.
    /// </summary>
    private bool Wipe(NodeHost host)
    {
        if (_loss.Allows(host) && _world.OneIn(3) && _cluster.Leader is { } leader && leader != host)
        {
            NodeHost[] lagging = [.. _cluster.Hosts.Where(other => other != host && other != leader).Take(_cluster.Hosts.Count / 2)];
            Array.ForEach(lagging, other => _faults.Partition(other, NodeWorld.Second));
            _world.Run(NodeWorld.Second);
            _faults.Partition(leader, 4 * NodeWorld.Second);
        }

        return TryWipe(host);
    }

    /// <summary>Asks any replica, to any target.</summary>
    private void Transfer()
    {
        if ((_world.OneIn(4) ? _cluster.PickProcess() : _cluster.Leader?.Process) is { Clock.IsPaused: false } process)
        {
            IRaft node = _world.Pick<IRaft>([process.Node, .. process.Replicas.Select(static replica => replica.Node)]);
            _calls.Track("a leadership transfer", process, TransferAsync(node), TransferLimit);
        }
    }

    private async Task TransferAsync(IRaft node)
    {
        try
        {
            await node.TransferLeadershipAsync(_world.OneIn(3) ? default : _world.Pick(_cluster.Hosts).Id);
        }
        catch (Exception error) when (error is NotLeaderException or LeadershipTransferException or RaftStoppedException)
        {
            _world.Log($"no transfer from node {node.Id}: {error.Message}");
        }
    }
}
