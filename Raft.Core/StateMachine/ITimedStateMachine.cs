namespace Raft.Core.StateMachine;

/// <summary>A state machine whose commands carry a time. The leader replaces that time, so that no single clock is trusted.</summary>
internal interface ITimedStateMachine
{
    /// <summary>The latest time that was applied, in milliseconds since 1970. Safe to read from any thread.</summary>
    ulong LogTime { get; }

    /// <summary>A copy of the command with another time. Safe to call from any thread.</summary>
    ReadOnlyMemory<byte> WithTime(ReadOnlyMemory<byte> command, ulong milliseconds);
}
