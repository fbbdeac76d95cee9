namespace NexaLoak.Benchmarks.Cluster.Measuring;

/// <summary>What a load has seen.</summary>
/// <param name="Answered">Requests that were answered.</param>
/// <param name="Seconds">Time in which they were.</param>
/// <param name="P50">Median of their times, in microseconds.</param>
/// <param name="P99">What one of a hundred exceeds.</param>
/// <param name="Failed">Requests that failed.</param>
/// <param name="Beat">Where it was looked for.</param>
internal sealed record LoadResult(double Answered, double Seconds, double P50, double P99, double Failed, HostBeat? Beat = null)
{
    public static LoadResult Of(double[] microseconds, double seconds, int failed)
    {
        var latency = new Latency(microseconds);
        return new LoadResult(microseconds.Length, seconds, latency.P50, latency.P99, failed);
    }
}
