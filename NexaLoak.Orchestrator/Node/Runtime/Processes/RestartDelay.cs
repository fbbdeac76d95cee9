namespace NexaLoak.Orchestrator.Processes;

/// <summary>The delay before a restart: 1 s at first, doubled after each short run.</summary>
/// <param name="longest">The longest delay. A run that lasts longer resets the delay.</param>
internal sealed class RestartDelay(TimeSpan longest)
{
    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(1);

    private TimeSpan _next = Shortest;

    /// <summary>The delay after a run of the given length.</summary>
    public TimeSpan After(TimeSpan run)
    {
        TimeSpan delay = run > longest ? Shortest : _next;
        _next = delay * 2 < longest ? delay * 2 : longest;
        return delay;
    }

    public void Reset() => _next = Shortest;
}
