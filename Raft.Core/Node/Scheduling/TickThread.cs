namespace Raft.Core.Node.Scheduling;

/// <summary>A periodic timer with its own thread. The system's timers do not fire while the thread pool is starved.</summary>
internal sealed class TickThread : IDisposable
{
    private readonly object _gate = new();
    private bool _isDisposed;

    private TickThread()
    {
    }

    /// <summary>Calls <paramref name="tick"/> until the result is disposed. A custom time provider uses its own timer.</summary>
    /// <param name="time">The node's time provider.</param>
    /// <param name="interval">Length of a tick.</param>
    /// <param name="tick">Its argument is true on the dedicated thread.</param>
    public static IDisposable Start(TimeProvider time, TimeSpan interval, Action<bool> tick)
    {
        if (time is not BootTimeProvider && !ReferenceEquals(time, TimeProvider.System))
        {
            return time.CreateTimer(static tick => ((Action<bool>)tick!)(false), tick, interval, interval);
        }

        var ticker = new TickThread();
        new Thread(() => ticker.Run(interval, tick)) { IsBackground = true, Name = "Raft ticks" }.UnsafeStart();
        return ticker;
    }

    public void Dispose()
    {
        lock (_gate)
        {
            _isDisposed = true;
            Monitor.Pulse(_gate);
        }
    }

    private static TimeSpan Now => TimeProvider.System.GetElapsedTime(0);

    private void Run(TimeSpan interval, Action<bool> tick)
    {
        for (TimeSpan due = Now + interval; WaitUntil(due); due += interval)
        {
            // Ticks missed during a pause of the process are skipped: in a burst they would expire every timeout.
            due = Now - due > interval / 2 ? Now : due;
            tick(true);
        }
    }

    private bool WaitUntil(TimeSpan due)
    {
        lock (_gate)
        {
            if (!_isDisposed)
            {
                Monitor.Wait(_gate, (int)Math.Clamp(Math.Ceiling((due - Now).TotalMilliseconds), 0, int.MaxValue));
            }

            return !_isDisposed;
        }
    }
}
