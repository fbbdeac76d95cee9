using Raft.Core.StateMachine;

namespace Raft.Testing.Cluster;

/// <summary>What a node sees of a state machine with snapshots.</summary>
internal class SnapshotMachineAdapter(ObservedReplica replica) : MachineAdapter(replica), ISnapshotStateMachine
{
    public IStateMachineSnapshot Capture() => Replica.Capture();

    public void Restore(Stream content) => Replica.Restore(content);

    public new sealed class Timed(ObservedReplica replica) : SnapshotMachineAdapter(replica), ITimedAdapter;
}
