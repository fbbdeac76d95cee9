using Raft.Core.Log;

namespace Raft.Core.Sessions;

/// <summary>Decides which session commands reach the application's state machine, and answers the others. Used by one thread.</summary>
internal sealed class SessionGate(LogClock clock)
{
    private static readonly byte[] _done = SessionCodec.EncodeStatus(SessionStatus.Done);
    private static readonly byte[] _expired = SessionCodec.EncodeStatus(SessionStatus.SessionExpired);
    private static readonly byte[] _stale = SessionCodec.EncodeStatus(SessionStatus.StaleSequence);
    private static readonly byte[] _windowExceeded = SessionCodec.EncodeStatus(SessionStatus.WindowExceeded);
    private static readonly byte[] _malformed = SessionCodec.EncodeStatus(SessionStatus.Malformed);
    private static readonly byte[] _emptyReply = SessionCodec.EncodeApplied([]);

    private (Session? Session, ulong Sequence) _admitted;

    public SessionTable Table { get; private set; } = new();

    public LogClock Clock => clock;

    /// <summary>The table's log time, except that it does not fall when an attempt is undone. Safe to read from any thread.</summary>
    public ulong LatestTime
    {
        get => Volatile.Read(ref field);
        private set => Volatile.Write(ref field, value);
    }

    /// <summary>Commands answered with a kept reply.</summary>
    public long Suppressed { get; private set; }

    /// <summary>A copy of the command with another time.</summary>
    public static byte[] WithTime(ReadOnlyMemory<byte> command, ulong milliseconds)
    {
        byte[] copy = command.ToArray();
        SessionCodec.TryStamp(copy, DateTimeOffset.FromUnixTimeMilliseconds((long)Math.Min(milliseconds, SessionCommand.MaxTime)));
        return copy;
    }

    /// <summary>Sets the clock to the table's log time.</summary>
    public void ShowTime() => clock.Set(Table.LogTime);

    /// <summary>Continues with the table of a snapshot or of a stored position.</summary>
    public void Replace(SessionTable table)
    {
        (Table, LatestTime) = (table, table.LogTime);
        ShowTime();
    }

    /// <summary>Ends a batch.</summary>
    public void Commit()
    {
        Table.Commit();
        ShowTime();
    }

    /// <summary>
    /// The reply to an entry, or <c>null</c> if the state machine must apply <paramref name="payload"/>. The next call is then
    /// <see cref="Keep"/>.
    /// </summary>
    public byte[]? Answer(in Entry entry, out ReadOnlyMemory<byte> payload)
    {
        payload = default;
        if (!SessionCodec.TryDecode(entry.Payload, out SessionCommand command))
        {
            return _malformed;
        }

        payload = command.Payload;
        Table.Advance(command.Time);
        LatestTime = Math.Max(LatestTime, Table.LogTime);
        switch (command.Kind)
        {
            case SessionCommandKind.Plain:
                _admitted = default;
                return null;
            case SessionCommandKind.Open:
                Table.Open(entry.Index);
                return SessionCodec.EncodeOpened(entry.Index, Table.Limits);
            case SessionCommandKind.Configure:
                Table.Configure(command.Limits!);
                return _done;
            default:
                return Table.Use(command.Session) is { } session ? AnswerIn(session, command) : _expired;
        }
    }

    /// <summary>Keeps the reply to the admitted command for retries, and returns it.</summary>
    /// <param name="reply">The result of <see cref="SessionCodec.EncodeApplied"/>; <c>null</c> for an empty reply.</param>
    public byte[] Keep(byte[]? reply)
    {
        reply ??= _emptyReply;
        if (_admitted.Session is { } session)
        {
            Table.Keep(session, new KeptReply(_admitted.Sequence, reply));
        }

        return reply;
    }

    private byte[]? AnswerIn(Session session, in SessionCommand command)
    {
        switch (command.Kind)
        {
            case SessionCommandKind.Close:
                Table.Remove(session);
                return _done;
            case SessionCommandKind.KeepAlive:
                Table.Acknowledge(session, command.LowestUnanswered);
                return _done;
            default:
                Table.Acknowledge(session, command.LowestUnanswered);
                return AnswerOnce(session, command);
        }
    }

    private byte[]? AnswerOnce(Session session, in SessionCommand command)
    {
        if (command.Sequence < session.LowestUnanswered)
        {
            return _stale;
        }

        if (session.Find(command.Sequence) is { } kept)
        {
            Suppressed++;
            return kept;
        }

        if (command.Sequence - session.LowestUnanswered >= (ulong)Table.Limits.Window)
        {
            return _windowExceeded;
        }

        _admitted = (session, command.Sequence);
        return null;
    }
}
