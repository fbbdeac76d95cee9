using System.Runtime.CompilerServices;

namespace Raft.Core.Node;

/// <summary>What one loop awaits between its turns, and any thread sets. No signal is lost, and those that come before a turn count as one.</summary>
/// <remarks>
/// The loop goes on from the end of the thread pool's queue, also when the signal was set already. Callers that were just answered stand in that queue, so
/// their next commands travel together, and not in a message for every few; and a busy node leaves the pool to other groups between its turns.
/// </remarks>
internal sealed class WakeSignal : INotifyCompletion, IThreadPoolWorkItem
{
    private Action? _loop;
    private State _state;

    private enum State
    {
        Running,
        Waiting,
        Set,
    }

    /// <summary>Never, so that each wait goes through the pool.</summary>
    public bool IsCompleted { get; }

    public void Set()
    {
        if (Interlocked.Exchange(ref _state, State.Set) == State.Waiting)
        {
            Resume();
        }
    }

    public WakeSignal GetAwaiter() => this;

    /// <inheritdoc/>
    public void OnCompleted(Action continuation)
    {
        _loop = continuation;
        if (Interlocked.CompareExchange(ref _state, State.Waiting, State.Running) == State.Set)
        {
            Resume();
        }
    }

    /// <summary>A turn begins, which sees whatever was done before the signals so far.</summary>
    public void GetResult() => Interlocked.Exchange(ref _state, State.Running);

    /// <inheritdoc/>
    void IThreadPoolWorkItem.Execute() => _loop!();

    private void Resume() => ThreadPool.UnsafeQueueUserWorkItem(this, preferLocal: false);
}
