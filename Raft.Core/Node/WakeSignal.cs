using System.Runtime.CompilerServices;
using Raft.Core.Node.Scheduling;

namespace Raft.Core.Node;

/// <summary>What one loop awaits between its turns, and any thread sets. No signal is lost, and those that come before a turn count as one.</summary>
/// <remarks>
/// The loop goes on from the end of the thread pool's queue, also when the signal was set already. Callers that were just answered stand in that queue, so
/// their next commands travel together, and not in a message for every few; and a busy node leaves the pool to other groups between its turns.
/// </remarks>
internal sealed class WakeSignal(NodeScheduler? scheduler = null, NodeWork kind = NodeWork.Loop) : INotifyCompletion, IThreadPoolWorkItem
{
    private readonly NodeScheduler _scheduler = scheduler ?? NodeScheduler.Default;
    private Action? _loop;
    private State _state;
    private int _standIn;
    private bool _isDue;
    private bool _isQueued;
    private volatile bool _wasQueuedAtLastCheck;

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

    /// <summary>True while the loop runs in <see cref="RunIfStarved"/> and the thread pool has still not come to it.</summary>
    public bool IsStarved => _wasQueuedAtLastCheck && Volatile.Read(ref _isQueued) && _standIn == Environment.CurrentManagedThreadId;

    /// <summary>Runs the loop on this thread if the thread pool has left it waiting since the previous call.</summary>
    public void RunIfStarved()
    {
        if (_wasQueuedAtLastCheck)
        {
            _standIn = Environment.CurrentManagedThreadId;
            RunIfDue();
        }

        _wasQueuedAtLastCheck = Volatile.Read(ref _isQueued);
    }

    /// <inheritdoc/>
    void IThreadPoolWorkItem.Execute()
    {
        Interlocked.Exchange(ref _isQueued, false);
        _wasQueuedAtLastCheck = false;
        RunIfDue();
    }

    private void RunIfDue()
    {
        if (Interlocked.Exchange(ref _isDue, false))
        {
            _loop!();
        }
    }

    private void Resume()
    {
        Volatile.Write(ref _isDue, true);
        if (!Interlocked.Exchange(ref _isQueued, true))
        {
            _scheduler.Post(kind, this);
        }
    }
}
