namespace NexaLoak.Tests.Orchestrator.Clock;

/// <summary>A system clock that a test can set, without moving the monotonic clock or the timers.</summary>
internal sealed class SkewedClock(TimeProvider inner) : TimeProvider
{
    private long _skewTicks;

    public TimeSpan Skew
    {
        get => new(Interlocked.Read(ref _skewTicks));
        set => Interlocked.Exchange(ref _skewTicks, value.Ticks);
    }

    public override long TimestampFrequency => inner.TimestampFrequency;

    public override DateTimeOffset GetUtcNow() => inner.GetUtcNow() + Skew;

    public override long GetTimestamp() => inner.GetTimestamp();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        inner.CreateTimer(callback, state, dueTime, period);
}
