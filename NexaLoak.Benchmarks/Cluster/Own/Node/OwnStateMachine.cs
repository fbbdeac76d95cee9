using NexaLoak.Benchmarks.Cluster.Workload;
using Raft.Core.Log;
using Raft.Core.StateMachine;

namespace NexaLoak.Benchmarks.Cluster.Own.Node;

/// <summary>Adapts the benchmark's state to <c>Raft.Core</c>.</summary>
internal sealed class OwnStateMachine(KeyValueState state) : ISnapshotStateMachine
{
    public ReadOnlyMemory<byte> Apply(in Entry entry)
    {
        state.Apply(entry.Payload.Span);
        return default;
    }

    public IStateMachineSnapshot Capture()
    {
        byte[] image = state.Serialize();
        return StateMachineSnapshot.WrittenBy(content => content.Write(image));
    }

    public void Restore(Stream content) => state.Restore(content);
}
