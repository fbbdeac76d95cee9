using NUnit.Framework;

namespace NexaLoak.Tests;

/// <summary>A clock that moves only when told to; timers fire on the thread that moves it.</summary>
internal sealed class ManualTimeProvider : TimeProvider
{
    private static readonly TimeSpan Limit = Eventually.Limit;
    private readonly Lock _gate = new();
    private readonly List<ManualTimer> _timers = [];
    private long _ticks;

    public override long TimestampFrequency => TimeSpan.TicksPerSecond;

    public override long GetTimestamp() => Interlocked.Read(ref _ticks);

    public override DateTimeOffset GetUtcNow() => new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero).AddTicks(GetTimestamp());

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = new ManualTimer(this, callback, state);
        timer.Change(dueTime, period);
        return timer;
    }

    /// <summary>Moves the clock, and fires what becomes due, in order.</summary>
    public void Advance(TimeSpan time)
    {
        long end = GetTimestamp() + time.Ticks;
        while (NextDue(end) is { } timer)
        {
            timer.Fire();
        }

        Interlocked.Exchange(ref _ticks, end);
    }

    /// <summary>Moves the clock and fires no timer, as in a process that gets no CPU.</summary>
    public void Stall(TimeSpan time) => Interlocked.Add(ref _ticks, time.Ticks);

    /// <summary>Moves the clock in small steps until a condition holds; fails after a generous limit of real time.</summary>
    public async Task AdvanceUntilAsync(Func<bool> condition, string expectation)
    {
        long start = System.GetTimestamp();
        while (!condition())
        {
            if (System.GetElapsedTime(start) > Limit)
            {
                Assert.Fail($"Waited {Limit.TotalSeconds} s in vain: {expectation}.");
            }

            Advance(TimeSpan.FromMilliseconds(200));
            await Task.Delay(1);
        }
    }

    /// <summary>Moves the clock by at least the given time in small steps, and lets others run in between.</summary>
    public Task AdvanceSlowlyAsync(TimeSpan time)
    {
        long end = GetTimestamp() + time.Ticks;
        return AdvanceUntilAsync(() => GetTimestamp() >= end, "the clock moves");
    }

    private ManualTimer? NextDue(long end)
    {
        lock (_gate)
        {
            ManualTimer? next = _timers.Where(timer => timer.Due <= end).MinBy(timer => timer.Due);
            if (next is not null)
            {
                Interlocked.Exchange(ref _ticks, Math.Max(_ticks, next.Due));
                next.Reschedule();
                if (next.Due == long.MaxValue)
                {
                    _timers.Remove(next);
                }
            }

            return next;
        }
    }

    private sealed class ManualTimer(ManualTimeProvider owner, TimerCallback callback, object? state) : ITimer
    {
        private TimeSpan _period;

        public long Due { get; private set; } = long.MaxValue;

        public void Fire() => callback(state);

        public void Reschedule() => Due = _period > TimeSpan.Zero ? Due + _period.Ticks : long.MaxValue;

        public bool Change(TimeSpan dueTime, TimeSpan period)
        {
            lock (owner._gate)
            {
                _period = period;
                Due = dueTime < TimeSpan.Zero ? long.MaxValue : owner._ticks + dueTime.Ticks;
                owner._timers.Remove(this);
                if (Due != long.MaxValue)
                {
                    owner._timers.Add(this);
                }
            }

            return true;
        }

        public void Dispose() => Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);

        public ValueTask DisposeAsync()
        {
            Dispose();
            return ValueTask.CompletedTask;
        }
    }
}
