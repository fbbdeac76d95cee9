using Raft.Core.StateMachine;

namespace Raft.Core.Sessions;

/// <summary>
/// The time by the log, the same on every node: the latest time that a leader wrote into a command, which never falls. A state machine
/// behind a <see cref="SessionStateMachine"/> asks it in <see cref="IStateMachine.Apply"/>, where the machine's own clock would tell each
/// node something else. During a call it shows the time of the current command. Between calls it shows the time of the last applied entry,
/// also after a restore and once a durable state machine is open.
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

    /// <summary>Not to be had: nothing happens between two commands.</summary>
    /// <exception cref="NotSupportedException">Always.</exception>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        => throw new NotSupportedException("Log time advances only with commands, so it has no timers. Check deadlines in Apply.");

    /// <param name="milliseconds">Since 1970, at most <see cref="SessionCommand.MaxTime"/>.</param>
    internal void Set(ulong milliseconds) => Volatile.Write(ref _milliseconds, (long)milliseconds);
}
