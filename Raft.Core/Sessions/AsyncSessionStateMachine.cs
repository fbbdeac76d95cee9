using Raft.Core.StateMachine;

namespace Raft.Core.Sessions;

/// <summary>
/// Puts client sessions before an <see cref="IAsyncStateMachine"/>, with the commands, replies and snapshot format of
/// <see cref="SessionStateMachine"/>. The session table is part of each <see cref="AppliedPosition"/>, so an
/// <see cref="IDurableStateMachine"/> stores it atomically with its state.
/// </summary>
public class AsyncSessionStateMachine : IAsyncStateMachine, ITimedStateMachine, IStateMachineWrapper
{
    private readonly IAsyncStateMachine _inner;

    private protected AsyncSessionStateMachine(IAsyncStateMachine inner, LogClock clock) => (_inner, Gate) = (inner, new(clock));

    /// <summary>The latest clock that a command carried, in milliseconds since 1970; never falls.</summary>
    public ulong LogTime => Gate.LatestTime;

    /// <inheritdoc/>
    object IStateMachineWrapper.Inner => _inner;

    internal SessionGate Gate { get; }

    /// <summary>Adds sessions. The result is an <see cref="IDurableStateMachine"/> if <paramref name="inner"/> is one.</summary>
    /// <param name="inner">The application's state machine. It sees each command of a session at most once.</param>
    /// <param name="clock">Shows the log time. During a batch, that is the time of the command that was last read.</param>
    public static AsyncSessionStateMachine Over(IAsyncStateMachine inner, LogClock? clock = null)
    {
        ArgumentNullException.ThrowIfNull(inner);
        clock ??= new LogClock();
        return inner is IDurableStateMachine durable
            ? new DurableSessionStateMachine(durable, clock)
            : new AsyncSessionStateMachine(inner, clock);
    }

    /// <inheritdoc/>
    public ValueTask ApplyAsync(CommandBatch batch, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(batch);
        return ApplyInPartsAsync(batch, cancellationToken);
    }

    /// <inheritdoc/>
    public async ValueTask<IStateMachineSnapshot> CaptureAsync(CancellationToken cancellationToken)
    {
        IStateMachineSnapshot captured = await _inner.CaptureAsync(cancellationToken).ConfigureAwait(false)
            ?? throw new InvalidOperationException($"{nameof(CaptureAsync)} returned null.");
        return new SessionSnapshot(new SessionTableImage(Gate.Table), captured);
    }

    /// <inheritdoc/>
    public async ValueTask RestoreAsync(Stream content, AppliedPosition position, CancellationToken cancellationToken)
    {
        Gate.Replace(SessionTableImage.Read(content));
        await _inner.RestoreAsync(content, PositionCodec.WithSessions(position, Gate.Table), cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    ReadOnlyMemory<byte> ITimedStateMachine.WithTime(ReadOnlyMemory<byte> command, ulong milliseconds) =>
        SessionGate.WithTime(command, milliseconds);

    /// <summary>One call applies the whole batch, unless <see cref="CommandBatch.ReadAll"/> ends it early.</summary>
    [System.Runtime.CompilerServices.AsyncMethodBuilder(typeof(System.Runtime.CompilerServices.PoolingAsyncValueTaskMethodBuilder))]
    private async ValueTask ApplyInPartsAsync(CommandBatch batch, CancellationToken cancellationToken)
    {
        while (true)
        {
            batch.BeginCall(Gate);
            await _inner.ApplyAsync(batch, cancellationToken).ConfigureAwait(false);
            batch.Complete();
            if (batch.IsComplete)
            {
                return;
            }

            cancellationToken.ThrowIfCancellationRequested();
        }
    }
}
