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

    private long _limit = limit;
    private long _late;
    private ulong _term;
    private ulong _stable;

    /// <summary>Looks at a leader's log, once a tick. True when it should hand over.</summary>
    public bool OnTick(ulong term, ulong stable, ulong commit, ulong last)
    {
        // An idle disk shows nothing, and one that has done nothing since the last look may hang, which has a limit of its own.
        if (_limit == 0 || stable == last || stable == _stable)
        {
            return false;
        }

        long before = term == _term ? _late : 0;
        (_term, _stable, _late) = (term, stable, commit > stable ? before + 1 : Math.Max(0, before - Forgiven));
        if (_late < _limit)
        {
            return false;
        }

        // Where leading itself is what slows a disk down, leadership would go round for ever at the same pace.
        (_late, _limit) = (0, 2 * _limit);
        return true;
    }
}
