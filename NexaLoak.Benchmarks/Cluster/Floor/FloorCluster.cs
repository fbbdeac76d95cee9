using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Workload;

namespace NexaLoak.Benchmarks.Cluster.Floor;

/// <summary>Sends what a row has in flight together, as one request: no batches can be better than that, as long as one follows the other.</summary>
internal sealed class FloorCluster(ICluster processes) : ICluster
{
    /// <inheritdoc/>
    public Task WriteOnceAsync() => processes.WriteOnceAsync();

    /// <inheritdoc/>
    public async Task<LoadResult> LoadAsync(Row row, TimeSpan time)
    {
        LoadResult seen = await processes.LoadAsync(row with { Payload = row.Payload * row.InFlight, InFlight = 1 }, time);
        return seen with { Answered = seen.Answered * row.InFlight };
    }

    /// <inheritdoc/>
    public Task<Usage> UsageAsync() => processes.UsageAsync();

    /// <inheritdoc/>
    public Task<Verification> VerifyAsync() => throw new NotSupportedException("The floor has no state.");

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => processes.DisposeAsync();
}
