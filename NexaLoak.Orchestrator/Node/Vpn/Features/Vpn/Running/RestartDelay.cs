namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>How long to wait before the service is started again: 1 s at first, twice as long each time it ends soon, up to a minute.</summary>
internal sealed class RestartDelay
{
    private static readonly TimeSpan Shortest = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Longest = TimeSpan.FromMinutes(1);

    private TimeSpan _next = Shortest;

    /// <summary>The wait after a run of the given length. A run of more than a minute makes good what was before.</summary>
    public TimeSpan After(TimeSpan run)
    {
        TimeSpan delay = run > Longest ? Shortest : _next;
        _next = delay * 2 < Longest ? delay * 2 : Longest;
        return delay;
    }

    /// <summary>Begins anew.</summary>
    public void Reset() => _next = Shortest;
}
