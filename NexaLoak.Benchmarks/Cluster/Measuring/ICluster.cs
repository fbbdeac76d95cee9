using NexaLoak.Benchmarks.Cluster.Workload;

namespace NexaLoak.Benchmarks.Cluster.Measuring;

/// <summary>A running cluster of three nodes.</summary>
internal interface ICluster : IAsyncDisposable
{
    /// <inheritdoc cref="Sample.PeakMemory"/>
    double PeakMemory => double.NaN;

    /// <summary>Completes when a write that began after the call is committed, however long there is no leader.</summary>
    Task WriteOnceAsync();

    /// <summary>Runs the client on the leader.</summary>
    Task<LoadResult> LoadAsync(Row row, TimeSpan time);

    Task<Usage> UsageAsync();

    /// <summary>Reads back a sample of the keys that the loads have written.</summary>
    Task<Verification> VerifyAsync();
}
