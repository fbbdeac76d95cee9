using System.Runtime.InteropServices;

namespace Raft.Core.Sessions;

/// <summary>Records how sessions were before an attempt at a batch changed them. It reuses its buffers from batch to batch.</summary>
internal sealed class SessionJournal
{
    private readonly Stack<(Session Session, bool WasInTable, Session? Older)> _places = [];
    private readonly Dictionary<Session, (ulong LastUsed, ulong LowestUnanswered, Range Replies)> _contents = [];
    private readonly List<KeptReply> _replies = [];

    /// <summary>Call it before a session is added, moved or removed.</summary>
    public void RecordPlace(Session session, bool isInTable) => _places.Push((session, isInTable, session.Older));

    /// <summary>Call it before a command changes the session. Only the first call for each session records anything.</summary>
    public void RecordContent(Session session)
    {
        Range replies = _replies.Count..(_replies.Count + session.Replies.Length);
        if (_contents.TryAdd(session, (session.LastUsed, session.LowestUnanswered, replies)))
        {
            _replies.AddRange(session.Replies);
        }
    }

    /// <summary>Undoes all recorded changes, and forgets them.</summary>
    public void Undo(SessionTable table)
    {
        while (_places.TryPop(out (Session Session, bool WasInTable, Session? Older) place))
        {
            table.PutBack(place.Session, place.WasInTable, place.Older);
        }

        foreach ((Session session, (ulong lastUsed, ulong lowestUnanswered, Range replies)) in _contents)
        {
            session.Reset(lastUsed, lowestUnanswered, CollectionsMarshal.AsSpan(_replies)[replies]);
        }

        Clear();
    }

    public void Clear()
    {
        _places.Clear();
        _contents.Clear();
        _replies.Clear();
    }
}
