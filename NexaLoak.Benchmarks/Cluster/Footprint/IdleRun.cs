using System.Diagnostics;
using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Services;

namespace NexaLoak.Benchmarks.Cluster.Footprint;

/// <summary>The CPU time of full nodes without requests. They hardly disturb each other, so all rounds share one window.</summary>
internal static class IdleRun
{
    /// <summary>From this size, a checksum stands out from the node's other idle work.</summary>
    private const int KeysWithVisibleChecksums = 1_000_000;

    public static async Task<Sample[]> MeasureAsync(IEnumerable<Service> services, ClusterSetup setup, int rounds, TimeSpan window)
    {
        List<(SingleNode Node, int Round, CpuTrace Trace)> runs = [];
        try
        {
            foreach ((int round, Service service) in Enumerable.Range(1, rounds).SelectMany(_ => services, ValueTuple.Create))
            {
                string folder = Directory.CreateDirectory(Path.Combine(setup.Folder, $"{service.Name}{round}")).FullName;
                var node = new SingleNode(service, setup with { Folder = folder });
                runs.Add((node, round, new CpuTrace()));
                await node.StartAsync();
                await node.FillAsync();
            }

            await WatchAsync(runs, window);
            await Task.WhenAll(runs.Select(static run => run.Node.VerifyAsync()));
            return [.. runs.Select(run => Summarize(run.Node.Service, setup.Row, run.Round, run.Trace))];
        }
        finally
        {
            runs.ForEach(static run => run.Node.Dispose());
        }
    }

    private static async Task WatchAsync(List<(SingleNode Node, int Round, CpuTrace Trace)> runs, TimeSpan window)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        var clock = Stopwatch.StartNew();
        do
        {
            foreach ((SingleNode node, _, CpuTrace trace) in runs)
            {
                node.Server.ThrowIfExited();
                trace.Add(clock.Elapsed, node.Server.ProcessorTime);
            }
        } while (clock.Elapsed < window && await timer.WaitForNextTickAsync());
    }

    private static Sample Summarize(Service service, Row row, int round, CpuTrace trace)
    {
        Console.WriteLine($"  {service.Name}, round {round}: {trace.Bursts} bursts of CPU time");
        if (service is OwnService && row.Keys >= KeysWithVisibleChecksums && trace.Bursts == 0)
        {
            throw new InvalidDataException($"{service.Name} computed no checksum while it was watched. Raise --idle-seconds.");
        }

        return new Sample(service.Name, row, round, P50: double.NaN, Processor: trace.Share * TimeSpan.MicrosecondsPerSecond);
    }
}
