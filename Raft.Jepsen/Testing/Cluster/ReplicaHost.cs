using Raft.Core.Node;
using Raft.Core.StateMachine;
using Raft.Jepsen.Simulation.Nodes;
using Raft.Testing.Replicas;

namespace Raft.Testing.Cluster;

/// <summary>A host that creates an instance of the user's state machine at each start, and disposes it at each crash.</summary>
internal sealed class ReplicaHost(
    NodeWorld world,
    NodeNetwork network,
    RaftNodeOptions options,
    MachineDefinition machine,
    ReplicaLedger ledger,
    Workspace workspace
) : SimulatedHost(world, network, options)
{
    private Lazy<string> _directory = workspace.NewDirectory();
    private ulong _flushed;

    public override ReplicaProcess? Process => (ReplicaProcess?)base.Process;

    /// <summary>Restarts the node with another state machine.</summary>
    public void Deploy(MachineDefinition version)
    {
        Crash();
        machine = version;
        World.Log($"node {Id} is {(version.UpdatedFrom > 0 ? "updated" : "rolled back")}");
        Start();
    }

    public override void Crash()
    {
        ObservedReplica? ended = Process?.Replica;
        base.Crash();
        if (ended is null)
        {
            return;
        }

        _flushed = ended.Flushed;
        _directory = ended.Replica.Machine is IDurableStateMachine ? _directory : workspace.NewDirectory();
        try
        {
            ended.Dispose();
        }
        catch (DefectException error)
        {
            ledger.Fail(error.Defect);
        }
    }

    protected override ReplicaProcess CreateProcess(NodeProcessClock clock, SimulatedNodeScheduler scheduler)
    {
        Replica opened = Replica.Open(machine, new ReplicaContext(clock, _directory), Disk.StorageId);
        var replica = new ObservedReplica(Id, opened, ledger, World.Log);
        try
        {
            replica.Start(_flushed);
        }
        catch (DefectException)
        {
            replica.Dispose();
            throw;
        }

        MachineAdapter Synchronous() =>
            (opened.Machine, machine.UseSessions) switch
            {
                (ISnapshotStateMachine, true) => new SnapshotMachineAdapter.Timed(replica),
                (ISnapshotStateMachine, false) => new SnapshotMachineAdapter(replica),
                (_, true) => new MachineAdapter.Timed(replica),
                _ => new MachineAdapter(replica),
            };
        AsyncMachineAdapter Asynchronous() =>
            (opened.Machine, machine.UseSessions) switch
            {
                (IDurableStateMachine, true) => new DurableMachineAdapter.Timed(replica),
                (IDurableStateMachine, false) => new DurableMachineAdapter(replica),
                (_, true) => new AsyncMachineAdapter.Timed(replica),
                _ => new AsyncMachineAdapter(replica),
            };
        RaftNode node =
            opened.Machine is IAsyncStateMachine
                ? CreateNode(Asynchronous(), clock, scheduler)
                : CreateNode(Synchronous(), clock, scheduler);
        return new ReplicaProcess(node, replica, clock, scheduler);
    }
}
