namespace NexaLoak.Benchmarks.Cluster.Workload;

/// <summary>What a client has measured.</summary>
/// <param name="Answered">Successful requests.</param>
/// <param name="Seconds">Duration of the load.</param>
/// <param name="P50">Median latency, in microseconds.</param>
/// <param name="P99">99th percentile of the latency, in microseconds.</param>
/// <param name="Failed">Failed requests.</param>
internal sealed record LoadResult(double Answered, double Seconds, double P50, double P99, double Failed);
