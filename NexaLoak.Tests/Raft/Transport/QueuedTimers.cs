namespace NexaLoak.Tests.Transport;

/// <summary>Lets a test call timers at any moment. A real timer's callback may be queued already when the timer is disposed.</summary>
internal sealed class QueuedTimers : TimeProvider
{
    public List<Action> Callbacks { get; } = [];

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        Callbacks.Add(() => callback(state));
        return base.CreateTimer(callback, state, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }
}
