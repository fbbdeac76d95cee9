using System.Runtime.InteropServices;

namespace Raft.Core.Sessions;

/// <summary>
/// One session, with the replies to the applied commands that the client may still retry. It is a node of the table's LRU list.
/// </summary>
internal sealed class Session(ulong id)
{
    private readonly List<KeptReply> _replies = [];

    public ulong Id { get; } = id;

    /// <summary>Log time of the last use, in milliseconds.</summary>
    public ulong LastUsed { get; set; }

    /// <summary>The lowest sequence number that the client may still retry. Lower ones are neither applied nor answered again.</summary>
    public ulong LowestUnanswered { get; private set; } = 1;

    /// <summary>The kept replies in ascending order of sequence, none below <see cref="LowestUnanswered"/>.</summary>
    public ReadOnlySpan<KeptReply> Replies => CollectionsMarshal.AsSpan(_replies);

    public long ReplyBytes { get; private set; }

    public Session? Older { get; set; }

    public Session? Newer { get; set; }

    /// <summary>The reply to a command that was applied, or <c>null</c>.</summary>
    public byte[]? Find(ulong sequence)
    {
        int place = PlaceOf(sequence);
        return place < _replies.Count && _replies[place].Sequence == sequence ? _replies[place].Reply : null;
    }

    public void Keep(KeptReply reply)
    {
        RaftInvariantException.Require(reply.Sequence >= LowestUnanswered, "an acknowledged sequence is not applied");
        int place = PlaceOf(reply.Sequence);
        RaftInvariantException.Require(
            place == _replies.Count || _replies[place].Sequence != reply.Sequence, "a command of a session is applied once");
        _replies.Insert(place, reply);
        ReplyBytes += reply.Size;
    }

    /// <summary>Drops the replies below a sequence; returns the bytes this frees.</summary>
    public long Acknowledge(ulong lowestUnanswered)
    {
        if (lowestUnanswered <= LowestUnanswered)
        {
            return 0;
        }

        LowestUnanswered = lowestUnanswered;
        int count = PlaceOf(lowestUnanswered);
        long freed = 0;
        for (int i = 0; i < count; i++)
        {
            freed += _replies[i].Size;
        }

        _replies.RemoveRange(0, count);
        ReplyBytes -= freed;
        return freed;
    }

    /// <summary>Returns to an earlier state.</summary>
    public void Reset(ulong lastUsed, ulong lowestUnanswered, ReadOnlySpan<KeptReply> replies)
    {
        (LastUsed, LowestUnanswered, ReplyBytes) = (lastUsed, lowestUnanswered, 0);
        _replies.Clear();
        foreach (KeptReply reply in replies)
        {
            Keep(reply);
        }
    }

    /// <summary>The position of the first reply at or above a sequence number. New commands almost always belong at the end.</summary>
    private int PlaceOf(ulong sequence)
    {
        int low = 0;
        int high = _replies.Count;
        if (high > 0 && _replies[high - 1].Sequence < sequence)
        {
            return high;
        }

        while (low < high)
        {
            int middle = low + ((high - low) / 2);
            if (_replies[middle].Sequence < sequence)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }
}
