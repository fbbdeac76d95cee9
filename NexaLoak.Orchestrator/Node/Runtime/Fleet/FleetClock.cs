using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Fleet;

/// <summary>
/// The <see cref="TimeProvider"/> of every feature: it tells the fleet's time. Once set, it advances by the monotonic clock, so a jump of
/// the system clock reaches no feature. Timers and timestamps are the system's. Thread-safe.
/// </summary>
/// <remarks>A clock is described by its epoch: its reading, in milliseconds since 1970, when this instance was created.</remarks>
internal sealed class FleetClock : TimeProvider
{
    /// <summary>Up to this difference the system clock is used as it is.</summary>
    public const long PrecisionMs = 1_000;

    private readonly TimeProvider _system;
    private readonly TimeProvider _uptime;
    private readonly long _created;

    /// <summary>Creates a clock that follows <paramref name="system"/> until it is set.</summary>
    public FleetClock(TimeProvider system)
    {
        (_system, _uptime) = (system, BootTimeProvider.InPlaceOf(system));
        _created = _uptime.GetTimestamp();
    }

    /// <summary>The time that it keeps; <c>null</c> while it follows the system clock.</summary>
    public ClockSetting? Setting
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>The system clock, in milliseconds since 1970.</summary>
    public long SystemUnixMs => _system.GetUtcNow().ToUnixTimeMilliseconds();

    /// <inheritdoc/>
    public override long TimestampFrequency => _system.TimestampFrequency;

    private long UptimeMs => (long)_uptime.GetElapsedTime(_created).TotalMilliseconds;

    /// <summary>The epoch of a clock that shows this time now.</summary>
    public long EpochOf(long unixMs) => unixMs - UptimeMs;

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow()
    {
        DateTimeOffset system = _system.GetUtcNow();
        return Setting?.EpochMs + UptimeMs is { } kept && Math.Abs(kept - system.ToUnixTimeMilliseconds()) > PrecisionMs
            ? DateTimeOffset.FromUnixTimeMilliseconds(kept)
            : system;
    }

    /// <inheritdoc/>
    public override long GetTimestamp() => _system.GetTimestamp();

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        _system.CreateTimer(callback, state, dueTime, period);
}
