using NexaLoak.Benchmarks.Cluster.Footprint;
using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Reports;
using NexaLoak.Benchmarks.Cluster.Workload;
using NUnit.Framework;

namespace NexaLoak.Tests.Benchmarks;

/// <summary>The arithmetic behind the published cluster figures.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class ClusterMethodTests
{
    [Test]
    public void Percentiles_are_accurate_to_half_a_percent()
    {
        var latencies = new LatencyHistogram();
        for (int i = 1; i <= 1000; i++)
        {
            latencies.Add(TimeSpan.FromMilliseconds(i));
        }

        LoadResult result = latencies.Summarize(TimeSpan.FromSeconds(1), failed: 0);
        Assert.That(result.Answered, Is.EqualTo(1000));
        Assert.That(result.P50, Is.EqualTo(500_000).Within(0.5).Percent);
        Assert.That(result.P99, Is.EqualTo(990_000).Within(0.5).Percent);
    }

    [Test]
    public void Throughput_is_compared_with_the_best_peer_of_each_round()
    {
        var row = new Row(RowKind.Write);
        var comparison = new Comparison(row, [.. Rounds("ours", 100, 300, 50), .. Rounds("a", 50, 10, 100), .. Rounds("b", 20, 100, 10)]);
        Assert.That(comparison.Lead("ours", "a", "b"), Is.EqualTo(new Spread(2, 0.5, 3)));
        Assert.That(comparison.Lead("ours", "absent"), Is.Null);

        IEnumerable<Sample> Rounds(string system, params double[] rates) =>
            rates.Select((rate, i) => new Sample(system, row, i + 1, 0, rate));
    }

    [Test]
    public void Two_rows_are_compared_within_each_round()
    {
        Comparison typed = Rounds(new(RowKind.TypedWrite), (1, 10), (2, 999), (3, 300));
        Comparison raw = Rounds(new(RowKind.Write), (1, 40), (3, 400));
        Assert.That(typed.RelativeTo(raw, "ours", static sample => sample.Rate), Is.EqualTo(new Spread(0.5, 0.25, 0.75)));

        static Comparison Rounds(Row row, params (int Round, double Rate)[] rounds) =>
            new(row, [.. rounds.Select(round => new Sample("ours", row, round.Round, 0, round.Rate))]);
    }

    [TestCase(RowKind.PeakMemory, 0.25)]
    [TestCase(RowKind.Restart, 0.5)]
    [TestCase(RowKind.Idle, 0.5)]
    public void Less_memory_and_less_CPU_time_are_better(RowKind kind, double lead)
    {
        var row = new Row(kind);
        var comparison = new Comparison(row, [Cost("ours", memory: 400, processor: 20), Cost("a", memory: 100, processor: 10)]);
        Assert.That(comparison.Lead("ours", "a")?.Median, Is.EqualTo(lead));

        Sample Cost(string system, double memory, double processor) =>
            new(system, row, 1, double.NaN, Processor: processor) { PeakMemory = memory };
    }

    [Test]
    public void Idle_CPU_time_includes_the_bursts_but_not_the_fill()
    {
        var trace = new CpuTrace();
        foreach ((int second, int used) in ((int[])[9_000, 9_010, 9_200, 9_300, 9_310, 9_600]).Index())
        {
            trace.Add(TimeSpan.FromSeconds(second), TimeSpan.FromMilliseconds(used));
        }

        Assert.That(trace.Share, Is.EqualTo(0.12).Within(1e-9));
        Assert.That(trace.Bursts, Is.EqualTo(2));
    }

    [Test]
    public void Failover_is_compared_by_the_median_trial_and_less_is_better()
    {
        var row = new Row(RowKind.SilentFailOver);
        var comparison = new Comparison(row, [.. Trials("ours", 1, 200, 900), .. Trials("a", 400, 400, 400), .. Trials("b", 2, 300, 500)]);
        Assert.That(comparison.Lead("ours", "a", "b")?.Median, Is.EqualTo(1.5));

        IEnumerable<Sample> Trials(string system, params double[] times) => times.Select(time => new Sample(system, row, 1, time));
    }
}
