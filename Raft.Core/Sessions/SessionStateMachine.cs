using System.Buffers.Binary;
using System.Security.Cryptography;
using Raft.Core.Log;
using Raft.Core.StateMachine;

namespace Raft.Core.Sessions;

/// <summary>
/// Puts client sessions (thesis, section 6.3) before a state machine, so that a command that a client sends again, because it does not know what became of it, is
/// carried out at most once and gets the first reply again. Every entry's payload is a <see cref="SessionCommand"/>, every reply a <see cref="SessionReply"/>.
/// What happens is decided by the log alone, so it is the same on every node. Used by the thread that applies commands.
/// </summary>
public class SessionStateMachine : IStateMachine, ITimedStateMachine, IStateMachineWrapper
{
    private readonly IStateMachine _inner;
    private readonly SessionGate _gate;

    private protected SessionStateMachine(IStateMachine inner, LogClock clock) => (_inner, _gate) = (inner, new SessionGate(clock));

    /// <summary>The limits in force.</summary>
    public SessionLimits Limits => _gate.Table.Limits;

    /// <summary>Number of sessions.</summary>
    public int SessionCount => _gate.Table.Count;

    /// <summary>Bytes of kept replies, each with 32 bytes for its bookkeeping.</summary>
    public long ReplyBytes => _gate.Table.ReplyBytes;

    /// <summary>The latest clock that a command carried, in milliseconds since 1970; never falls.</summary>
    public ulong LogTime => _gate.Table.LogTime;

    /// <summary>Sessions dropped since the process began, other than by their clients. Not part of the replicated state.</summary>
    public long Evictions => _gate.Table.Evictions;

    /// <summary>Commands answered with a kept reply since the process began. Not part of the replicated state.</summary>
    public long Suppressed => _gate.Suppressed;

    /// <inheritdoc/>
    object IStateMachineWrapper.Inner => _inner;

    /// <summary>Puts sessions before a state machine. The result is an <see cref="ISnapshotStateMachine"/> when <paramref name="inner"/> is one.</summary>
    public static SessionStateMachine Over(IStateMachine inner) => Over(inner, new LogClock());

    /// <summary>Puts sessions before a state machine that tells the time by <paramref name="clock"/>.</summary>
    /// <inheritdoc cref="Over(IStateMachine)"/>
    public static SessionStateMachine Over(IStateMachine inner, LogClock clock)
    {
        ArgumentNullException.ThrowIfNull(inner);
        ArgumentNullException.ThrowIfNull(clock);
        return inner is ISnapshotStateMachine snapshots ? new SnapshotSessionStateMachine(snapshots, clock) : new SessionStateMachine(inner, clock);
    }

    /// <inheritdoc/>
    public ReadOnlyMemory<byte> Apply(in Entry entry)
    {
        byte[]? answer = _gate.Answer(entry, out ReadOnlyMemory<byte> payload);
        _gate.ShowTime();
        return answer ?? _gate.Keep(SessionCodec.EncodeApplied(_inner.Apply(entry with { Payload = payload }).Span));
    }

    /// <summary>
    /// Hash of the sessions, log time and limits: equal on all nodes after the same entry. For tests and simulations; takes time and memory in proportion to what is kept.
    /// </summary>
    public ulong ComputeSessionHash()
    {
        using var content = new MemoryStream();
        CaptureTable().WriteTo(content, CancellationToken.None);
        return BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(content.GetBuffer().AsSpan(0, (int)content.Length)));
    }

    /// <inheritdoc/>
    ReadOnlyMemory<byte> ITimedStateMachine.WithTime(ReadOnlyMemory<byte> command, ulong milliseconds)
        => SessionGate.WithTime(command, milliseconds);

    private protected SessionTableImage CaptureTable() => new(_gate.Table);

    private protected void Replace(SessionTable table) => _gate.Replace(table);
}
