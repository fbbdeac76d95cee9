namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>Operator actions while a node's state is in transit: right after its start, and while it deletes a group.</summary>
internal sealed class AimedActions
{
    private readonly NodeWorld _world;
    private readonly NodeFaults _faults;
    private readonly BackupOperator _backups;

    public AimedActions(NodeWorld world, NodeCluster cluster, NodeFaults faults, BackupOperator backups)
    {
        (_world, _faults, _backups) = (world, faults, backups);
        (cluster.OnStarts, cluster.OnDeletesGroup) = (OnStarts, OnDeletesGroup);
    }

    public bool IsArmed { get; set; } = true;

    private void OnStarts(NodeHost host)
    {
        if (IsArmed && !host.IsWitness && _world.OneIn(3))
        {
            Later(host, _world.Random.Wait(20 * NodeWorld.Millisecond), _backups.BackUp);
        }
    }

    /// <summary>The deletion is slow. Meanwhile the node compacts its catalog, and crashes.</summary>
    private long OnDeletesGroup(NodeHost host)
    {
        if (!IsArmed || !_world.OneIn(4))
        {
            return 0;
        }

        _world.Log($"node {host.Id} is slow to delete a group");
        Later(host, _world.Random.Between(0, NodeWorld.Second), process => _backups.RequestSnapshot(process, process.Node));
        Later(host, _world.Random.Between(0, 2 * NodeWorld.Second), _ => _faults.Crash(host, NodePlan.Tick));
        return 2 * NodeWorld.Second;
    }

    private void Later(NodeHost host, long delay, Action<RunningNode> act) => _world.In(delay, () =>
        {
            if (IsArmed && host.Process is { Clock.IsPaused: false } process)
            {
                act(process);
            }
        });
}
