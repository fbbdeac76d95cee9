using System.Diagnostics;
using System.Net.Sockets;
using NexaLoak.Benchmarks.Cluster.Floor;
using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Peers;
using NexaLoak.Benchmarks.Cluster.Workload;

namespace NexaLoak.Benchmarks.Cluster;

/// <summary>Measures each row on each system in turn, every time on a new cluster that has the machine to itself.</summary>
internal sealed class Measurement(ClusterOptions options, IReadOnlyList<ISystem> systems, string folder, Action<Sample> onSample)
{
    private const int MaxAttempts = 3;

    private static readonly TimeSpan _steadyElectionTimeout = TimeSpan.FromSeconds(1);
    private static readonly Row _failoverLoad = new(RowKind.FixedRate, Payload: 16, Rate: 500);

    private readonly List<Sample> _samples = [];
    private readonly Random _random = new(1);

    /// <summary>Measurements that failed in every attempt.</summary>
    public int Failures { get; private set; }

    public async Task<IReadOnlyList<Sample>> RunAsync()
    {
        for (int round = 1; round <= options.Rounds; round++)
        {
            foreach (Row row in options.Rows)
            {
                Console.WriteLine($"round {round} of {options.Rounds}: {row}");
                ISystem[] order = [.. systems.Where(system => system.Has(row))];
                for (int i = 0; i < order.Length * options.TrialsOf(row); i++)
                {
                    await MeasureAsync(order[(i + round - 1) % order.Length], row, round);
                }
            }
        }

        return _samples;
    }

    private async Task MeasureAsync(ISystem system, Row row, int round)
    {
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            DirectoryInfo data = Directory.CreateDirectory(Path.Combine(folder, "cluster"));
            try
            {
                var setup = new ClusterSetup(data.FullName, row, row.IsSingle ? options.ElectionTimeout : _steadyElectionTimeout);
                Sample[] samples = row.IsSingle ? await FailOverAsync((Library)system, setup, round) : [await LoadAsync(system, setup, round)];
                foreach (Sample sample in samples)
                {
                    _samples.Add(sample with { Repeated = attempt });
                    onSample(_samples[^1]);
                }

                return;
            }
            catch (Exception e) when (e is InvalidOperationException or IOException or SocketException or HttpRequestException
                or TimeoutException)
            {
                Console.WriteLine($"  {system.Name} failed in attempt {attempt + 1} of {MaxAttempts}: {e.Message}");
            }
            finally
            {
                // Deferred disk work must not slow the next system.
                data.Delete(recursive: true);
                await PeerTools.RunAsync(new ProcessStartInfo("sync", ["--file-system", folder]));
            }
        }

        Failures++;
    }

    private async Task<Sample> LoadAsync(ISystem system, ClusterSetup setup, int round)
    {
        Row row = setup.Row;
        await using ICluster cluster = await system.StartAsync(setup);
        await cluster.WriteOnceAsync();
        double appliedAtStart = (await cluster.UsageAsync()).Applied;
        LoadResult warmUp = await cluster.LoadAsync(row, options.WarmUpOf(row));
        Usage before = await cluster.UsageAsync();

        // The floor has no log or snapshots, so it is steady from the start.
        LoadResult result = await cluster.LoadAsync(row, system is FloorSystem ? options.Time / 5 : options.TimeOf(row));
        Usage used = await cluster.UsageAsync() - before;
        if (result.Failed > 0 || result.Answered == 0)
        {
            throw new InvalidOperationException($"{result.Failed} requests failed, and {result.Answered} succeeded.");
        }

        if (!row.IsRead && !double.IsNaN(appliedAtStart))
        {
            double expected = appliedAtStart + warmUp.Answered + result.Answered;
            await Poll.UntilAsync("all acknowledged writes to be applied", async () => (await cluster.UsageAsync()).Applied >= expected);
        }

        double count = result.Answered;
        return new Sample(
            system.Name, setup.Row, round, result.P50, count / result.Seconds, result.P99,
            used.Processor.TotalMicroseconds / count, used.Syncs / count, used.Messages / count, used.Snapshots)
        {
            PeakMemory = cluster.PeakMemory,
        };
    }

    private async Task<Sample[]> FailOverAsync(Library library, ClusterSetup setup, int round)
    {
        var clock = Stopwatch.StartNew();
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(setup, library.Command);
        await cluster.WriteOnceAsync();
        var start = new Sample(library.Name, new Row(RowKind.Start), round, clock.Elapsed.TotalMicroseconds);

        // The fault comes at a random point between two heartbeats.
        TimeSpan after = TimeSpan.FromSeconds(1) + (setup.ElectionTimeout * _random.NextDouble());
        TimeSpan outage = await cluster.FailLeaderAsync(_failoverLoad, after, silently: setup.Row.Kind == RowKind.SilentFailOver);
        return [start, new Sample(library.Name, setup.Row, round, outage.TotalMicroseconds)];
    }
}
