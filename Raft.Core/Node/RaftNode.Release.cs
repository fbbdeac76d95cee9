using Microsoft.Extensions.Logging;

namespace Raft.Core.Node;

// The end of the node's use of its state machine, which may come after the node has stopped.
public sealed partial class RaftNode
{
    private readonly TaskCompletionSource _released;

    /// <summary>
    /// Completes when the node has stopped and every call of the state machine, and of a state that it captured, has returned. Await it
    /// before you dispose the state machine or the storage: a stop waits only for <see cref="RaftNodeOptions.StopTimeout"/>. Never faults.
    /// </summary>
    public Task StateMachineReleased => _released.Task;

    /// <summary>Waits for the other loops with a timeout, because the application's state machine may hang.</summary>
    private async Task AwaitStateMachineAsync(Task applying)
    {
        try
        {
            await ReleaseAsync(applying).WaitAsync(_options.StopTimeout / 2, _time).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            LogApplyLeft();
        }
    }

    /// <summary>In this order, because the apply loop may begin a snapshot with its last step.</summary>
    private async Task ReleaseAsync(Task applying)
    {
        await applying.ConfigureAwait(false);
        await RecordFinalStateAsync().ConfigureAwait(false);
        await _snapshotSaver.WhenIdleAsync().ConfigureAwait(false);
        _released.SetResult();
    }

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "The state machine is stuck in a command or a snapshot; stopping without waiting for it"
    )]
    private partial void LogApplyLeft();
}
