namespace NexaLoak.Orchestrator.Api.Access;

/// <summary>Holds a valid token to its rate by delaying requests. Bots do not retry, so none is refused. Thread-safe.</summary>
internal sealed class RequestPacer(TimeProvider time)
{
    // Common HTTP clients give up after five seconds, which is as bad as a refusal.
    private const double MaxDelaySeconds = 3;

    private readonly Dictionary<string, (double Balance, long At)> _buckets = [];
    private readonly Lock _gate = new();

    /// <summary>Counts a request, and returns how long it must wait. One second's worth may come at once.</summary>
    public TimeSpan Reserve(string token, double perSecond)
    {
        lock (_gate)
        {
            long now = time.GetTimestamp();
            double balance = _buckets.TryGetValue(token, out (double Balance, long At) last)
                ? last.Balance + (time.GetElapsedTime(last.At, now).TotalSeconds * perSecond)
                : perSecond;
            balance = Math.Max(Math.Min(balance, perSecond) - 1, -MaxDelaySeconds * perSecond);
            _buckets[token] = (balance, now);
            return TimeSpan.FromSeconds(Math.Max(0, -balance / perSecond));
        }
    }
}
