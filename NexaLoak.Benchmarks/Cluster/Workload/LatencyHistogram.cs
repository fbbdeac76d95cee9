namespace NexaLoak.Benchmarks.Cluster.Workload;

/// <summary>Counts latencies in buckets that are 0.5 % wide. Thread-safe.</summary>
internal sealed class LatencyHistogram
{
    private const double BucketsPerLog = 200;

    private readonly long[] _counts = new long[4096];

    public void Add(TimeSpan latency)
    {
        int bucket = (int)(Math.Log(1 + Math.Max(0, latency.TotalMicroseconds)) * BucketsPerLog);
        Interlocked.Increment(ref _counts[Math.Min(bucket, _counts.Length - 1)]);
    }

    public LoadResult Summarize(TimeSpan duration, int failed) =>
        new(_counts.Sum(), duration.TotalSeconds, Percentile(0.5), Percentile(0.99), failed);

    private double Percentile(double share)
    {
        long remaining = (long)Math.Ceiling(_counts.Sum() * share);
        int bucket = 0;
        while ((remaining -= _counts[bucket]) > 0)
        {
            bucket++;
        }

        return Math.Exp((bucket + 0.5) / BucketsPerLog) - 1;
    }
}
