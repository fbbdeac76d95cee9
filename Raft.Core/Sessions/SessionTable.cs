namespace Raft.Core.Sessions;

/// <summary>
/// The sessions of a cluster, log time and the limits in force. Depends on the log alone: time is what commands carry, the order of eviction is the
/// order of last use in the log, and the hash table is looked up but never enumerated. Used by one thread.
/// </summary>
internal sealed class SessionTable
{
    private readonly Dictionary<ulong, Session> _sessions = [];
    private Session? _oldest;
    private Session? _newest;
    private SessionJournal? _journal;
    private (SessionLimits Limits, ulong LogTime, long ReplyBytes)? _beforeAttempt;

    /// <summary>The limits in force.</summary>
    public SessionLimits Limits { get; private set; } = new();

    /// <summary>The latest clock that a command carried, in milliseconds since 1970; falls only when an attempt is undone.</summary>
    public ulong LogTime { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>Number of sessions.</summary>
    public int Count => _sessions.Count;

    /// <summary>Bytes of kept replies, with their overhead.</summary>
    public long ReplyBytes { get; private set; }

    /// <summary>Bytes of replies that can be kept before a session is evicted.</summary>
    public long FreeReplyBytes => Limits.MaxReplyBytes - ReplyBytes;

    /// <summary>Sessions dropped since the process began, other than by their clients. Not part of the state.</summary>
    public long Evictions { get; private set; }

    /// <summary>The session that was not used for longest. <see cref="Session.Newer"/> leads on to the others.</summary>
    public Session? Oldest => _oldest;

    /// <summary>Takes notice of a command's clock, and drops the sessions that were not used for too long by then.</summary>
    public void Advance(ulong time)
    {
        LogTime = Math.Max(LogTime, time);
        ulong timeout = (ulong)Limits.Timeout.TotalMilliseconds;
        while (_oldest is { } session && LogTime - session.LastUsed > timeout)
        {
            Evict(session);
        }
    }

    /// <summary>Opens a session, for which the oldest makes room.</summary>
    public void Open(ulong id)
    {
        while (Count >= Limits.MaxSessions)
        {
            Evict(_oldest!);
        }

        Add(new Session(id) { LastUsed = LogTime });
    }

    /// <summary>Looks up a session for a command of its client, which makes it the newest. Returns <c>null</c> when there is none.</summary>
    public Session? Use(ulong id)
    {
        if (!_sessions.TryGetValue(id, out Session? session))
        {
            return null;
        }

        _journal?.RecordContent(session);
        _journal?.RecordPlace(session, isInTable: true);
        session.LastUsed = LogTime;
        Unlink(session);
        Link(session, _newest);
        return session;
    }

    /// <summary>Drops a session at its client's wish.</summary>
    public void Remove(Session session)
    {
        _journal?.RecordPlace(session, isInTable: true);
        _sessions.Remove(session.Id);
        Unlink(session);
        ReplyBytes -= session.ReplyBytes;
    }

    /// <summary>Drops the replies that a client needs no more.</summary>
    public void Acknowledge(Session session, ulong lowestUnanswered) => ReplyBytes -= session.Acknowledge(lowestUnanswered);

    /// <summary>Keeps a reply for retries. Other sessions make room for it, and its own goes last, when the reply is larger than everything may be.</summary>
    public void Keep(Session session, KeptReply reply)
    {
        session.Keep(reply);
        ReplyBytes += reply.Size;
        EvictBeyondLimits();
    }

    /// <summary>Replaces the limits, which hold for what is kept already.</summary>
    public void Configure(SessionLimits limits)
    {
        Limits = limits;
        Advance(LogTime);
        EvictBeyondLimits();
    }

    /// <summary>Puts the limits and the time of a snapshot into an empty table.</summary>
    public void Reset(SessionLimits limits, ulong logTime)
    {
        Limits = limits;
        LogTime = logTime;
    }

    /// <summary>Puts in a session of a snapshot, as the newest.</summary>
    public void Add(Session session)
    {
        RaftInvariantException.Require(_sessions.TryAdd(session.Id, session), "an entry of the log opens one session");
        _journal?.RecordPlace(session, isInTable: false);
        Link(session, _newest);
        ReplyBytes += session.ReplyBytes;
    }

    /// <summary>Undoes the previous attempt at a batch, unless it was committed, and records the changes of the next one.</summary>
    public void BeginAttempt()
    {
        _journal ??= new SessionJournal();
        _journal.Undo(this);
        _beforeAttempt ??= (Limits, LogTime, ReplyBytes);
        (Limits, LogTime, ReplyBytes) = _beforeAttempt.Value;
    }

    /// <summary>Makes the changes of the current attempt final.</summary>
    public void Commit()
    {
        _journal?.Clear();
        _beforeAttempt = null;
    }

    /// <summary>Undoes the last addition, move or removal of a session.</summary>
    public void PutBack(Session session, bool wasInTable, Session? older)
    {
        if (_sessions.Remove(session.Id))
        {
            Unlink(session);
        }

        if (wasInTable)
        {
            _sessions.Add(session.Id, session);
            Link(session, older);
        }
    }

    private void EvictBeyondLimits()
    {
        while (Count > Limits.MaxSessions || ReplyBytes > Limits.MaxReplyBytes)
        {
            Evict(_oldest!);
        }
    }

    private void Evict(Session session)
    {
        Remove(session);
        Evictions++;
    }

    private void Link(Session session, Session? older)
    {
        Join(session, older is null ? _oldest : older.Newer);
        Join(older, session);
    }

    private void Unlink(Session session) => Join(session.Older, session.Newer);

    /// <summary>Makes two sessions neighbors. <c>null</c> stands for an end of the list.</summary>
    private void Join(Session? older, Session? newer)
    {
        if (older is not null)
        {
            older.Newer = newer;
        }
        else
        {
            _oldest = newer;
        }

        if (newer is not null)
        {
            newer.Older = older;
        }
        else
        {
            _newest = older;
        }
    }
}
