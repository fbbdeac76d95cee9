namespace NexaLoak.Orchestrator.Features.Health;

/// <summary>Remembers since when nodes, or their services, have been well without a break. Not thread-safe.</summary>
internal sealed class WellnessClock(TimeProvider time)
{
    private readonly Dictionary<string, long> _since = new(StringComparer.Ordinal);

    /// <summary>Takes in a look at a node, and tells how long it has been well; zero when it is not.</summary>
    public TimeSpan Observe(string node, bool isWell)
    {
        if (!isWell)
        {
            _since.Remove(node);
            return TimeSpan.Zero;
        }

        long now = time.GetTimestamp();
        return _since.TryAdd(node, now) ? TimeSpan.Zero : time.GetElapsedTime(_since[node], now);
    }
}
