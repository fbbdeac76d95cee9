namespace Raft.Core.Node;

/// <summary>
/// Finds that a leader's own disk is what its commands wait for: the others have committed them, and it may apply only what it has itself. That compares disks without
/// a clock, so a cluster whose disks are all slow keeps its leader.
/// </summary>
/// <param name="limit">See <see cref="RaftNodeOptions.MaxSlowDiskTicks"/>.</param>
internal sealed class SlowDiskWatch(int limit)
{
    // A sound disk is the last one now and then. The count grows only where that is so at more than three ticks of four.
    private const int Forgiven = 3;

    // A doubled limit is halved again after this many times its own length without a handover.
    private const int CoolDown = 20;

    private readonly long _configured = limit;
    private long _limit = limit;
    private long _late;
    private long _calm;
    private ulong _term;
    private ulong _stable;

    /// <summary>For every tick, in any role.</summary>
    public void Relax()
    {
        if (_limit > _configured && ++_calm >= CoolDown * _limit)
        {
            (_calm, _limit) = (0, _limit / 2);
        }
    }

    /// <summary>Looks at a leader's log, once a tick. True when it should hand over.</summary>
    public bool OnTick(ulong term, ulong stable, ulong commit, ulong last)
    {
        bool hasSynced = stable != _stable;
        long before = term == _term ? _late : 0;
        (_term, _stable) = (term, stable);

        // An idle disk shows nothing, and neither does a sync that no committed command waits for yet.
        bool keepsUp = hasSynced && stable < last && before < _limit;
        _late = commit > stable ? before + 1 : keepsUp ? Math.Max(0, before - Forgiven) : before;

        // A disk that has finished nothing since the last look may hang, which has a limit of its own.
        if (_limit == 0 || _late < _limit || !hasSynced)
        {
            return false;
        }

        // Where leading itself is what slows a disk down, leadership would go round for ever at the same pace.
        (_late, _calm, _limit) = (0, 0, 2 * _limit);
        return true;
    }
}
