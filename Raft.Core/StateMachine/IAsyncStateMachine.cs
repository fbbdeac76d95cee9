namespace Raft.Core.StateMachine;

/// <summary>
/// A state machine that applies commands in batches and may await I/O. It starts empty, and the node rebuilds it from a snapshot and the
/// log; an <see cref="IDurableStateMachine"/> resumes instead. State and replies must depend only on the commands, never on where a batch
/// begins or ends. The node makes one call at a time, from any thread, and does not dispose the state machine.
/// </summary>
public interface IAsyncStateMachine
{
    /// <summary>
    /// Applies every command of the batch, in order. The node answers proposers and releases read barriers when the task completes, so
    /// readers must see the changes by then. An exception stops the node: reply to an invalid command, and do not throw. After a
    /// transient error, undo all changes of the attempt, also those in memory, and read the batch again.
    /// </summary>
    /// <param name="batch">Valid until the task completes. It has no commands if it covers only no-ops and membership changes.</param>
    /// <param name="cancellationToken">Cancelled when the node stops.</param>
    ValueTask ApplyAsync(CommandBatch batch, CancellationToken cancellationToken);

    /// <summary>
    /// Captures the state after the last batch. The node may apply further batches or restore a snapshot while it writes the result, and
    /// neither may show in it. An exception fails that snapshot only.
    /// </summary>
    /// <param name="cancellationToken">Cancelled when the node stops.</param>
    ValueTask<IStateMachineSnapshot> CaptureAsync(CancellationToken cancellationToken);

    /// <summary>Replaces the whole state by one that was captured on this or another node. An exception stops the node.</summary>
    /// <param name="content">What <see cref="IStateMachineSnapshot.WriteTo"/> wrote. May be closed, and left before its end.</param>
    /// <param name="position">
    /// The position of the new state. An <see cref="IDurableStateMachine"/> stores it, in place of any position in the content.
    /// </param>
    /// <param name="cancellationToken">Cancelled when the node stops.</param>
    ValueTask RestoreAsync(Stream content, AppliedPosition position, CancellationToken cancellationToken);
}
