using Raft.Core.Log;
using Raft.Core.StateMachine;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>Applies one command at a time.</summary>
internal sealed class SyncLedgerMachine(MachineSite site) : LedgerMachine(site), ISnapshotStateMachine
{
    public ReadOnlyMemory<byte> Apply(in Entry entry)
    {
        BeginCall();
        Record(entry, LogTime);
        EndCall();
        return ReplyTo(entry.Payload);
    }

    public IStateMachineSnapshot Capture()
    {
        BeginCall();
        EndCall();
        return CaptureState();
    }

    public void Restore(Stream content)
    {
        BeginCall();
        Replace(LedgerState.Read(content));
        EndCall();
    }
}
