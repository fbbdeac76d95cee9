namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>The clocks and timers of one process. Its work waits while it is paused.</summary>
/// <param name="world">The run.</param>
/// <param name="wallError">By how many microseconds the machine's wall clock is wrong.</param>
internal sealed class NodeProcessClock(NodeWorld world, Func<long> wallError) : TimeProvider
{
    private readonly List<Action> _deferred = [];
    private long? _pausedAt;
    private long _paused;

    public override long TimestampFrequency => NodeWorld.Second;

    public bool IsPaused => _pausedAt is not null;

    /// <summary>Virtual time without the pauses.</summary>
    public long RunningTime => (_pausedAt ?? world.Now) - _paused;

    public override long GetTimestamp() => world.Now;

    public override DateTimeOffset GetUtcNow() => NodeWorld.TimeOfDay(world.Now + wallError());

    public void In(long microseconds, Action action) => world.In(microseconds, () => Run(action));

    /// <summary>The one caller that awaits the result continues within the event that ends the delay.</summary>
    public Task DelayAsync(long microseconds)
    {
        var elapsed = new TaskCompletionSource();
        In(microseconds, elapsed.SetResult);
        return elapsed.Task;
    }

    public void Run(Action action)
    {
        if (IsPaused)
        {
            _deferred.Add(action);
        }
        else
        {
            action();
        }
    }

    public void Pause() => _pausedAt ??= world.Now;

    public void Resume()
    {
        _paused += world.Now - (_pausedAt ?? world.Now);
        _pausedAt = null;
        _deferred.ForEach(action => In(0, action));
        _deferred.Clear();
    }

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        => new VirtualTimer(In, () => callback(state), dueTime, period);
}
