namespace NexaLoak.Benchmarks.Cluster.Measuring;

/// <summary>
/// Whether slow requests follow the beat of the machine's host. A virtual machine or container that has used up its processor time stands still until the next
/// 100 ms begin. Slow requests then end at the same moment of each period, whichever program runs; those with a cause of their own end anywhere.
/// </summary>
/// <param name="At">Where in the period those 10 ms begin in which most of the slowest hundredth end, in milliseconds.</param>
/// <param name="Share">Of the slowest hundredth, those that end there.</param>
/// <param name="P99Apart">The 99th percentile of the requests that end at other times, in microseconds.</param>
internal sealed record HostBeat(double At, double Share, double P99Apart)
{
    private const int Period = 100;
    private const int Window = 10;

    /// <summary>Looks for it.</summary>
    /// <param name="requests">When each ended, in milliseconds of the machine's clock, and how long it took.</param>
    /// <param name="p99">The 99th percentile of all of them.</param>
    public static HostBeat Of(IEnumerable<(long Ended, double Microseconds)> requests, double p99)
    {
        (long Ended, double Microseconds)[] all = [.. requests];
        long[] slow = [.. all.Where(request => request.Microseconds >= p99).Select(static request => request.Ended)];
        (int at, int most) = Enumerable.Range(0, Period).Select(from => (from, Count: slow.Count(ended => IsWithin(from, ended)))).MaxBy(static window => window.Count);
        double[] apart = [.. all.Where(request => !IsWithin(at, request.Ended)).Select(static request => request.Microseconds)];
        return new HostBeat(at, (double)most / slow.Length, apart is [] ? p99 : new Latency(apart).P99);
    }

    private static bool IsWithin(int from, long ended) => (ended - from) % Period < Window;
}
