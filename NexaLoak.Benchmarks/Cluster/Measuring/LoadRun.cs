using NexaLoak.Benchmarks.Cluster.Reports;
using NexaLoak.Benchmarks.Cluster.Workload;

namespace NexaLoak.Benchmarks.Cluster.Measuring;

/// <summary>The measurement of one cluster under load, in one or more slices.</summary>
internal sealed class LoadRun(string system, ICluster cluster, Row row) : IAsyncDisposable
{
    private readonly List<LoadResult> _slices = [];
    private double _appliedAfterWarmUp;
    private Usage? _before;

    public async Task WarmUpAsync(TimeSpan time)
    {
        await cluster.WriteOnceAsync();
        _appliedAfterWarmUp = (await cluster.UsageAsync()).Applied + (await LoadAsync(time)).Answered;
    }

    public async Task AddSliceAsync(TimeSpan time)
    {
        _before ??= await cluster.UsageAsync();
        _slices.Add(await LoadAsync(time));
    }

    /// <summary>The percentiles are the medians of those of the slices.</summary>
    /// <exception cref="InvalidDataException">The cluster has lost acknowledged writes.</exception>
    public async Task<Sample> FinishAsync(int round)
    {
        Usage used = await cluster.UsageAsync() - (_before ?? throw new InvalidOperationException("Nothing was measured."));
        double count = _slices.Sum(static slice => slice.Answered);
        if (!row.IsRead && !double.IsNaN(_appliedAfterWarmUp))
        {
            double expected = _appliedAfterWarmUp + count;
            await Poll.UntilAsync("all acknowledged writes to be applied", async () => (await cluster.UsageAsync()).Applied >= expected);
            (await cluster.VerifyAsync()).RequireSuccess(system);
        }

        return new Sample(
            system,
            row,
            round,
            Spread.Of(_slices.Select(static slice => slice.P50)).Median,
            count / _slices.Sum(static slice => slice.Seconds),
            Spread.Of(_slices.Select(static slice => slice.P99)).Median,
            used.Processor.TotalMicroseconds / count,
            used.Syncs / count,
            used.Messages / count,
            used.Snapshots
        )
        {
            PeakMemory = cluster.PeakMemory,
        };
    }

    public ValueTask DisposeAsync() => cluster.DisposeAsync();

    private async Task<LoadResult> LoadAsync(TimeSpan time)
    {
        LoadResult result = await cluster.LoadAsync(row, time);
        return result is { Failed: 0, Answered: > 0 }
            ? result
            : throw new InvalidOperationException($"{result.Failed} requests failed, and {result.Answered} succeeded.");
    }
}
