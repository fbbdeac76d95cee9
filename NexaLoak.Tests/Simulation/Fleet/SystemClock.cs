namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>A server's system clock. A timer fires in the first step after its time.</summary>
internal sealed class SystemClock(World world, Server? server = null) : TimeProvider
{
    private readonly List<StepTimer> _timers = [];

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => TimeSpan.TicksPerDay + world.Now.Ticks;

    public override DateTimeOffset GetUtcNow() =>
        DateTimeOffset.FromUnixTimeMilliseconds(world.UnixMs) + (server?.ClockOffset ?? TimeSpan.Zero);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        world.Thread.RequireCurrent();
        var timer = new StepTimer(world, () => callback(state));
        timer.Change(dueTime, period);
        _timers.Add(timer);
        return timer;
    }

    public void FireTimers()
    {
        _timers.RemoveAll(timer => timer.IsDisposed);
        foreach (StepTimer timer in _timers.ToArray())
        {
            timer.FireIfDue();
        }
    }

    private sealed class StepTimer(World world, Action fire) : ITimer
    {
        private TimeSpan? _dueAt;
        private TimeSpan _period;

        public bool IsDisposed { get; private set; }

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            (_dueAt, _period) = (dueTime == Timeout.InfiniteTimeSpan ? null : world.Now + dueTime, period);
            return !IsDisposed;
        }

        public void FireIfDue()
        {
            if (!IsDisposed && _dueAt <= world.Now)
            {
                _dueAt = _period > TimeSpan.Zero ? world.Now + _period : null;
                fire();
            }
        }

        public void Dispose() => IsDisposed = true;

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
