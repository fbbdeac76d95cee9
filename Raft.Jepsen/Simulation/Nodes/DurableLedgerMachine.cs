using Raft.Core.StateMachine;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>Keeps its state in a store that outlives the process.</summary>
internal sealed class DurableLedgerMachine(MachineSite site, LedgerStore store) : AsyncLedgerMachine(site), IDurableStateMachine
{
    public async ValueTask<AppliedPosition> OpenAsync(CancellationToken cancellationToken)
    {
        BeginCall();
        await WorkAsync(isRare: true);
        (LedgerState state, AppliedPosition position) = store.Current;
        if (position.Index > 0)
        {
            Site.World.Count(NodeOccurrence.DurableStateResumed);
        }

        Replace(state);
        EndCall();
        return position;
    }

    public async ValueTask FlushAsync(CancellationToken cancellationToken)
    {
        BeginCall();
        await WorkAsync(isRare: true);
        store.Flush();
        EndCall();
    }

    public override ValueTask<IStateMachineSnapshot> CaptureAsync(CancellationToken cancellationToken)
    {
        Site.World.Count(NodeOccurrence.DurableStateExported);
        return base.CaptureAsync(cancellationToken);
    }

    protected override void Store(LedgerState state, AppliedPosition position) => store.Write(state, position);
}
