namespace Raft.Core.Groups.Budget;

/// <summary>Limits the unacknowledged bytes of all groups to one peer, and lets the groups take turns. Thread-safe.</summary>
/// <remarks>
/// A group may send while it holds less than is free (Choudhury and Hahne, "Dynamic queue length thresholds for shared-memory packet
/// switches"). One group thus gets half of the limit, and several get equal parts. When nothing is free, groups that hold nothing wait in
/// line. Only the oldest bytes on the link can become overdue: on a slow link, the others are still queued behind them.
/// </remarks>
internal sealed class PeerBudget(long limit, TimeProvider time)
{
    /// <summary>A group that holds nothing sends a message of this part of the limit at once, so that writes overtake a catch-up.</summary>
    private const int SmallMessageDivisor = 1024;

    private readonly Lock _gate = new();
    private readonly List<BudgetShare> _line = [];
    private readonly Queue<(BudgetShare Share, long End, long At)> _sent = [];
    private long _counted;
    private long _oldestSettledAt = time.GetTimestamp();

    /// <inheritdoc cref="Replication.ISendBudget.MaySend"/>
    public bool MaySend(BudgetShare share, long unacknowledged, long bytes)
    {
        lock (_gate)
        {
            if (share.Wanted is null)
            {
                Reserve(share, 0);
            }

            Update(share, unacknowledged);
            bool hasTurn = share is { Wanted: not null, Reserved: > 0 };
            bool isSmall = unacknowledged == 0 && bytes <= limit / SmallMessageDivisor;
            if (hasTurn || isSmall || (!share.IsOverdue && unacknowledged < limit - _counted))
            {
                LeaveLine(share);
                Reserve(share, bytes);
                return true;
            }

            // A group that holds bytes asks again when they are acknowledged.
            if (unacknowledged == 0 && share.Wanted is null)
            {
                share.Wanted = bytes;
                _line.Add(share);
            }

            return false;
        }
    }

    /// <summary>Ends a group's turn. It keeps its place in line only if it still waits.</summary>
    public void Report(BudgetShare share, long unacknowledged, bool isWaiting)
    {
        lock (_gate)
        {
            if (!isWaiting || share.Wanted is null)
            {
                LeaveLine(share);
                Reserve(share, 0);
            }

            Update(share, unacknowledged);
        }
    }

    /// <inheritdoc cref="Replication.ISendBudget.IsQueued"/>
    public bool IsQueued(BudgetShare share)
    {
        lock (_gate)
        {
            return share.Wanted is not null || share is { Unacknowledged: > 0, IsOverdue: false };
        }
    }

    private void Update(BudgetShare share, long unacknowledged)
    {
        long now = time.GetTimestamp();
        long change = unacknowledged - share.Unacknowledged;
        if (change != 0)
        {
            bool restartsCount = change > 0 || share.IsOverdue;
            _counted -= share.Counted;
            (share.Unacknowledged, share.IsOverdue) = (unacknowledged, false);
            share.Settled += Math.Max(0, -change);
            _counted += share.Counted;
            if (restartsCount)
            {
                _sent.Enqueue((share, share.Settled + unacknowledged, now));
            }
        }

        FollowOldest(share, now);
        ServeLine();
    }

    private void FollowOldest(BudgetShare updated, long now)
    {
        while (_sent.TryPeek(out (BudgetShare Share, long End, long At) oldest))
        {
            BudgetShare share = oldest.Share;
            if (share.Settled >= oldest.End)
            {
                _oldestSettledAt = share == updated ? now : _oldestSettledAt;
            }
            else if (!share.IsOverdue)
            {
                if (time.GetElapsedTime(Math.Max(oldest.At, _oldestSettledAt), now) < share.Patience)
                {
                    return;
                }

                _counted -= share.Unacknowledged;
                share.IsOverdue = true;
            }

            _sent.Dequeue();
        }
    }

    private void ServeLine()
    {
        while (_line.Count > 0 && _counted < limit)
        {
            BudgetShare next = _line[0];
            _line.RemoveAt(0);
            Reserve(next, Math.Max(1, next.Wanted ?? 0));
            next.Wake();
        }
    }

    private void LeaveLine(BudgetShare share)
    {
        if (share is { Wanted: not null, Reserved: 0 })
        {
            _line.Remove(share);
        }

        share.Wanted = null;
    }

    private void Reserve(BudgetShare share, long bytes)
    {
        _counted += bytes - share.Reserved;
        share.Reserved = bytes;
    }
}
