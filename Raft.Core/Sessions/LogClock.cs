using Raft.Core.StateMachine;

namespace Raft.Core.Sessions;

/// <summary>
/// A replicated clock that is the same on every node: the latest time that a leader wrote into a command. It never goes backwards. A state
/// machine wrapped in a <see cref="SessionStateMachine"/> reads it in <see cref="IStateMachine.Apply"/>, where the system clock would
/// differ between nodes. During a call, it returns the time of the current command. Between calls, it returns the time of the last applied
/// entry, also after a restore and once a durable state machine is open.
/// </summary>
public sealed class LogClock : TimeProvider
{
    private long _milliseconds;

    /// <inheritdoc/>
    public override long TimestampFrequency => 1000;

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => DateTimeOffset.FromUnixTimeMilliseconds(GetTimestamp());

    /// <inheritdoc/>
    public override long GetTimestamp() => Volatile.Read(ref _milliseconds);

    /// <summary>Not supported, because this clock does not advance between commands.</summary>
    /// <exception cref="NotSupportedException">Always.</exception>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        => throw new NotSupportedException("Log time advances only with commands, so it has no timers. Check deadlines in Apply.");

    /// <param name="milliseconds">Since 1970, at most <see cref="SessionCommand.MaxTime"/>.</param>
    internal void Set(ulong milliseconds) => Volatile.Write(ref _milliseconds, (long)milliseconds);
}
