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
    /// The ticks that came, and the first thing that the loop does in each turn: what it does next must not rest on what was true before the machine was suspended.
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
    /// True when there was no tick for an election timeout, and the machine slept for a part of it: by the clock of the timers less time has passed. A process that just gets no
    /// processor is not meant, since its followers are often without one, too.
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
