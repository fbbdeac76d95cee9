using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Services;

namespace NexaLoak.Benchmarks.Cluster.Footprint;

/// <summary>Fills one node, has it save its state, and kills and restarts it.</summary>
internal static class MemoryRun
{
    /// <returns>The peak memory of either process, and the CPU time of the second until it served a read.</returns>
    public static async Task<Sample[]> MeasureAsync(Service service, ClusterSetup setup, int round)
    {
        using var node = new SingleNode(service, setup);
        await node.StartAsync();
        await node.FillAsync();
        await node.SaveAsync();
        long firstPeak = node.Server.PeakMemory;

        await node.StartAsync();
        TimeSpan restart = node.Server.ProcessorTime;
        await node.VerifyAsync();
        long secondPeak = node.Server.PeakMemory;
        Console.WriteLine($"  {service.Name}: at most {firstPeak >> 20:N0} MiB before the restart, and {secondPeak >> 20:N0} MiB after it");

        var sample = new Sample(service.Name, setup.Row, round, P50: double.NaN);
        return
        [
            sample with
            {
                PeakMemory = Math.Max(firstPeak, secondPeak),
            },
            sample with
            {
                Row = setup.Row with { Kind = RowKind.Restart },
                Processor = restart.TotalMicroseconds,
                PeakMemory = secondPeak,
            },
        ];
    }
}
