using Raft.Core.StateMachine;

namespace Raft.Testing.Cluster;

/// <summary>What a node sees of a durable state machine.</summary>
internal class DurableMachineAdapter(ObservedReplica replica) : AsyncMachineAdapter(replica), IDurableStateMachine
{
    public ValueTask<AppliedPosition> OpenAsync(CancellationToken cancellationToken) => new(Replica.Replica.Stored);

    public ValueTask FlushAsync(CancellationToken cancellationToken)
    {
        Replica.Flush();
        return ValueTask.CompletedTask;
    }

    public new sealed class Timed(ObservedReplica replica) : DurableMachineAdapter(replica), ITimedAdapter;
}
