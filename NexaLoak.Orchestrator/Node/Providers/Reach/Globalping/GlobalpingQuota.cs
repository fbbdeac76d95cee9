using System.Net.Http.Headers;

namespace NexaLoak.Orchestrator.Providers.Reach.Globalping;

/// <summary>Globalping's free tests. Each probe and target costs one, and the count starts again an hour after the first.</summary>
internal sealed class GlobalpingQuota(GlobalpingOptions options, TimeProvider time)
{
    private const int FreeTests = 250;
    private const int FreeTestsWithToken = 500;

    // The rest is for retests.
    private const double RoutineShare = 0.4;
    private const int MinIntervalMinutes = 5;

    private int _remaining;
    private TimeSpan _resetsAt = TimeSpan.MinValue;

    /// <inheritdoc cref="ISharedSource.QuotaLeft"/>
    public double Left =>
        options is { Token.Length: > 0, Every: not null } || time.GetElapsedTime(0) >= _resetsAt ? 1 : (double)_remaining / Free;

    private int Free => options.Token.Length > 0 ? FreeTestsWithToken : FreeTests;

    /// <inheritdoc cref="ISharedSource.IntervalFor"/>
    public TimeSpan IntervalFor(int targets) =>
        options.Every
        ?? TimeSpan.FromMinutes(
            Math.Max(MinIntervalMinutes, Math.Ceiling(TimeSpan.MinutesPerHour * CostOf(targets) / (RoutineShare * Free)))
        );

    /// <inheritdoc cref="ISharedSource.QuotaFor"/>
    public ReachQuota For(int targets, TimeSpan interval) =>
        new((int)Math.Min(int.MaxValue, Math.Ceiling(TimeSpan.MinutesPerHour * CostOf(targets) / interval.TotalMinutes)), Free);

    /// <summary>Takes the service's own count from a response, because others may share this address or token.</summary>
    public void Update(HttpResponseHeaders headers)
    {
        if (
            ReachApi.Number(headers, "X-RateLimit-Remaining") is { } remaining
            && ReachApi.Number(headers, "X-RateLimit-Reset") is { } reset
        )
        {
            (_remaining, _resetsAt) = (remaining, time.GetElapsedTime(0) + TimeSpan.FromSeconds(Math.Min(reset, TimeSpan.SecondsPerHour)));
        }
    }

    private double CostOf(int targets) => (double)targets * options.Countries.Count * options.Probes;
}
