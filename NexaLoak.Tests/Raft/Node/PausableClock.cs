namespace NexaLoak.Tests.Node;

/// <summary>A clock that advances by itself until a test pauses it.</summary>
internal sealed class PausableClock : IDisposable
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(5);

    private readonly Lock _gate = new();
    private readonly ManualTimeProvider _time = new();
    private readonly Timer _timer;
    private volatile bool _paused;

    public PausableClock() => _timer = new Timer(_ => Advance(), null, Step, Step);

    public TimeProvider Time => _time;

    /// <summary>Pauses if the condition holds, and returns whether it did. No time passes between the check and the pause.</summary>
    public bool PauseIf(Func<bool> condition)
    {
        lock (_gate)
        {
            return _paused = condition();
        }
    }

    public void Resume() => _paused = false;

    public void Dispose() => _timer.Dispose();

    private void Advance()
    {
        lock (_gate)
        {
            if (!_paused)
            {
                _time.Advance(Step);
            }
        }
    }
}
