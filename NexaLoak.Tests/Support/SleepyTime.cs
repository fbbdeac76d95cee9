namespace NexaLoak.Tests.Support;

/// <summary>The time of a machine that can be suspended at will: its timestamps count that, its timers stand still meanwhile.</summary>
internal sealed class SleepyTime : TimeProvider
{
    private long _slept;

    public override long GetTimestamp() => System.GetTimestamp() + Interlocked.Read(ref _slept);

    public void Suspend(TimeSpan time) => Interlocked.Add(ref _slept, (long)(time.TotalSeconds * TimestampFrequency));
}
