using Raft.Core.Log;
using Raft.Core.StateMachine;

namespace Raft.Transport.Grpc.Hosting;

/// <summary>
/// The state machine of a node that only elects a leader. It rejects every command and every state, so that a node whose registration was
/// forgotten cannot acknowledge a write or replace its data with an empty snapshot.
/// </summary>
internal sealed class NoStateMachine : ISnapshotStateMachine, IVersionedStateMachine
{
    public int Version => 1;

    public int GetRequiredVersion(ReadOnlySpan<byte> command) => throw Missing();

    public ReadOnlyMemory<byte> Apply(in Entry entry) => throw Missing();

    public IStateMachineSnapshot Capture() => StateMachineSnapshot.WrittenBy(static _ => { });

    public void Restore(Stream content)
    {
        if (content.ReadByte() >= 0)
        {
            throw Missing();
        }
    }

    private static InvalidOperationException Missing() =>
        new("This node has no state machine, so it cannot handle commands or stored state. Call UseStateMachine on what AddRaft returns.");
}
