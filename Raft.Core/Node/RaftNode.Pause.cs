using Microsoft.Extensions.Logging;
using Raft.Core.Consensus;

namespace Raft.Core.Node;

// A machine that was suspended. No timer ran meanwhile, but the others have gone on: a leader may be none any more.
public sealed partial class RaftNode
{
    private readonly TimeSpan _tick;
    private readonly TimeSpan _electionTimeout;
    private long _tickedAt;
    private long _awakeAt;

    /// <summary>
    /// Takes the pending ticks and detects a suspension. It runs first in each iteration, so that nothing relies on state from before the
    /// machine was suspended.
    /// </summary>
    private int TakeTicks()
    {
        bool hasSlept = HasSlept(out TimeSpan silence);
        int ticks = _mailbox.TakeTicks();
        hasSlept &= silence - (ticks * _tick) >= _electionTimeout;
        if (hasSlept)
        {
            LogSuspension(silence.TotalSeconds);
            _core.OnPause();

            // Before anybody can find the node awake: the token of a leadership that is over is not handed out any more.
            NoticeChange();
        }

        if (hasSlept || ticks > 0)
        {
            NoteTick();
        }

        return ticks;
    }

    // The order of reads and writes, here and in HasSlept, is such that a pause in between makes a sleep seem shorter and not longer.
    private void NoteTick()
    {
        long awake = Scheduler.AwakeTime.GetTimestamp();
        Volatile.Write(ref _tickedAt, _time.GetTimestamp());
        Volatile.Write(ref _awakeAt, awake);
    }

    /// <summary>
    /// True if there was no tick for an election timeout and the machine was suspended for part of it, so that less time has passed on the
    /// timers' clock. CPU starvation does not count, because it often affects the followers too.
    /// </summary>
    private bool HasSlept(out TimeSpan silence)
    {
        long awakeAt = Volatile.Read(ref _awakeAt);
        silence = _time.GetElapsedTime(Volatile.Read(ref _tickedAt));
        return silence >= _electionTimeout && silence - Scheduler.AwakeTime.GetElapsedTime(awakeAt) >= _tick;
    }

    /// <summary>True from the end of a suspension until the loop has noticed it, on a leader that may have been deposed meanwhile.</summary>
    private bool MayHaveSleptThroughItsEnd()
    {
        if (!HasSlept(out _) || !RaftCore.DependsOnOthers(_view.Configuration, Id, _options.Raft))
        {
            return false;
        }

        _mailbox.Wake();
        return true;
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "The machine was suspended: the node was paused for {Seconds:F1} s")]
    private partial void LogSuspension(double seconds);
}
