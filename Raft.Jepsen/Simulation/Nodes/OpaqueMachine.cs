using Raft.Core.Log;
using Raft.Core.StateMachine;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>Hides from the node that a state machine's commands carry a time: <see cref="NodeMutant.ClientClockTrusted"/>.</summary>
internal sealed class OpaqueMachine(ISnapshotStateMachine inner) : ISnapshotStateMachine, IStateMachineWrapper
{
    public object Inner => inner;

    public ReadOnlyMemory<byte> Apply(in Entry entry) => inner.Apply(entry);

    public IStateMachineSnapshot Capture() => inner.Capture();

    public void Restore(Stream content) => inner.Restore(content);
}
