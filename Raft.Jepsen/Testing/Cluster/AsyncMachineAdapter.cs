using Raft.Core.StateMachine;

namespace Raft.Testing.Cluster;

/// <summary>What a node sees of an asynchronous state machine. Every call completes before it returns.</summary>
internal class AsyncMachineAdapter(ObservedReplica replica) : IAsyncStateMachine, IStateMachineWrapper
{
    public ObservedReplica Replica => replica;

    public object Inner => replica;

    public ValueTask ApplyAsync(CommandBatch batch, CancellationToken cancellationToken)
    {
        replica.Apply(batch);
        return ValueTask.CompletedTask;
    }

    public ValueTask<IStateMachineSnapshot> CaptureAsync(CancellationToken cancellationToken) => new(replica.Capture());

    public ValueTask RestoreAsync(Stream content, AppliedPosition position, CancellationToken cancellationToken)
    {
        replica.Restore(content, PositionCodec.Decode(position).Id);
        return ValueTask.CompletedTask;
    }

    public sealed class Timed(ObservedReplica replica) : AsyncMachineAdapter(replica), ITimedAdapter;
}
