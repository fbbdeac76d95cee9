using Raft.Core.Node.Scheduling;

namespace NexaLoak.Tests.Node;

/// <summary>
/// Runs nodes on the thread pool, and holds their timers back while any of their loops has work. On an in-memory network, every message is
/// then handled before the next tick, so a thread that a loaded machine deschedules causes no election or timeout.
/// </summary>
internal sealed class LockstepScheduler : NodeScheduler
{
    private readonly Lock _gate = new();
    private readonly HashSet<Action> _due = [];
    private int _holds;

    /// <summary>Returns a time with the timestamps of another, whose timers wait for the loops.</summary>
    public TimeProvider Wrap(TimeProvider time) => new HeldTime(this, time);

    /// <summary>Runs steps of a test with no tick between them.</summary>
    public T WithoutTicks<T>(Func<T> steps)
    {
        Hold();
        try
        {
            return steps();
        }
        finally
        {
            Release();
        }
    }

    public override void Post(NodeWork kind, IThreadPoolWorkItem item)
    {
        if (kind != NodeWork.Loop)
        {
            base.Post(kind, item);
            return;
        }

        Hold();
        ThreadPool.UnsafeQueueUserWorkItem(RunLoop, item, preferLocal: false);
    }

    private void RunLoop(IThreadPoolWorkItem item)
    {
        item.Execute();
        Release();
    }

    private void Hold()
    {
        lock (_gate)
        {
            _holds++;
        }
    }

    private void Release()
    {
        lock (_gate)
        {
            if (--_holds == 0)
            {
                foreach (Action fire in _due)
                {
                    ThreadPool.UnsafeQueueUserWorkItem(static fire => fire(), fire, preferLocal: false);
                }

                _due.Clear();
            }
        }
    }

    /// <summary>A timer that is held back fires once, however many periods it has missed.</summary>
    private void FireWhenIdle(Action fire)
    {
        lock (_gate)
        {
            if (_holds > 0)
            {
                _due.Add(fire);
                return;
            }
        }

        fire();
    }

    private sealed class HeldTime(LockstepScheduler scheduler, TimeProvider time) : TimeProvider
    {
        public override long TimestampFrequency => time.TimestampFrequency;

        public override long GetTimestamp() => time.GetTimestamp();

        public override DateTimeOffset GetUtcNow() => time.GetUtcNow();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Action fire = () => callback(state);
            return time.CreateTimer(_ => scheduler.FireWhenIdle(fire), null, dueTime, period);
        }
    }
}
