using Raft.Core.StateMachine;

namespace NexaLoak.Tests.Node.Durable;

/// <summary>Hides that a state machine is durable, so that the node rebuilds it.</summary>
internal sealed class VolatileMachine(DiskMachine inner) : IAsyncStateMachine
{
    public ValueTask ApplyAsync(CommandBatch batch, CancellationToken cancellationToken) => inner.ApplyAsync(batch, cancellationToken);

    public ValueTask<IStateMachineSnapshot> CaptureAsync(CancellationToken cancellationToken) => inner.CaptureAsync(cancellationToken);

    public ValueTask RestoreAsync(Stream content, AppliedPosition position, CancellationToken cancellationToken) =>
        inner.RestoreAsync(content, position, cancellationToken);
}
