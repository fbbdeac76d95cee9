using Raft.Core.Log;
using Raft.Core.StateMachine;

namespace Raft.Testing.Cluster;

/// <summary>What a node sees of a state machine without snapshots.</summary>
internal class MachineAdapter(ObservedReplica replica) : IStateMachine, IStateMachineWrapper
{
    public ObservedReplica Replica => replica;

    public object Inner => replica;

    public ReadOnlyMemory<byte> Apply(in Entry entry) => replica.Apply(entry);

    public sealed class Timed(ObservedReplica replica) : MachineAdapter(replica), ITimedAdapter;
}
