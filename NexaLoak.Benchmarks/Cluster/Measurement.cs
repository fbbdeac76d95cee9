using System.Diagnostics;
using NexaLoak.Benchmarks.Cluster.Measuring;

namespace NexaLoak.Benchmarks.Cluster;

/// <summary>Measures systems by turns.</summary>
internal sealed class Measurement(ClusterOptions options, IReadOnlyList<ISystem> systems, string folder)
{
    private const int MaxRepeats = 5;
    private const int MinWarmUps = 2;
    private const int MaxWarmUps = 10;
    private const int MaxRests = 20;
    private const double Steady = 1.05;
    private static readonly TimeSpan QuietElectionTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Settling = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(50);

    private readonly List<Sample> _samples = [];
    private int _clusters;

    public async Task<IReadOnlyList<Sample>> RunAsync()
    {
        foreach (int processes in options.Processes)
        {
            IEnumerable<Row> writes = options.Payloads.SelectMany(bytes => options.InFlight.Select(many => new Row(RowKind.Write, processes, bytes, many)));
            await LoadAsync(processes, lease: false, [.. writes, .. Reads(RowKind.Read, processes)]);
            await LoadAsync(processes, lease: true, [.. Reads(RowKind.LeaseRead, processes)]);
        }

        if (options.FailOver)
        {
            await InTurnsAsync([new Turn("start and fail-over", [.. systems.Where(static system => system.Has(new Row(RowKind.Start, 3)))], FailOverAsync)]);
        }

        return _samples;
    }

    private IEnumerable<Row> Reads(RowKind kind, int processes)
        => options.Reads ? [new Row(kind, processes, InFlight: options.InFlight.Order().ElementAt(options.InFlight.Length / 2))] : [];

    /// <summary>Measures loads on clusters that stay, so that each program is compiled and warm.</summary>
    private async Task LoadAsync(int processes, bool lease, Row[] rows)
    {
        var clusters = new Dictionary<ISystem, ICluster>();
        try
        {
            foreach (ISystem system in systems.Where(system => rows.Any(system.Has)))
            {
                await TryAsync(system, "start", async () =>
                {
                    clusters[system] = await system.StartAsync(Setup(system, processes, QuietElectionTimeout, lease));
                    await clusters[system].WriteOnceAsync();
                    await WarmUpAsync(clusters[system], [.. rows.Where(system.Has)]);
                });
            }

            await InTurnsAsync([.. rows.Select(row => new Turn(
                row.ToString(),
                [.. clusters.Keys.Where(system => system.Has(row))],
                async (system, round) => _samples.Add(await MeasureAsync(system, clusters[system], row, round))))]);
        }
        finally
        {
            foreach (ICluster cluster in clusters.Values)
            {
                await cluster.DisposeAsync();
            }
        }
    }

    /// <summary>Each round goes through all turns, so that a row's rounds are minutes apart: disks and busy neighbours change from minute to minute, and the spread shall tell of it.</summary>
    private async Task InTurnsAsync(Turn[] turns)
    {
        for (int round = 0; round < options.Rounds; round++)
        {
            foreach (Turn turn in turns)
            {
                Console.WriteLine($"round {round + 1} of {options.Rounds}: {turn.What}");
                for (int i = 0; i < turn.Systems.Count; i++)
                {
                    ISystem system = turn.Systems[(i + round) % turn.Systems.Count];
                    await TryAsync(system, turn.What, () => turn.MeasureAsync(system, round + 1));
                }
            }
        }
    }

    /// <summary>One system that breaks down must not cost the others' results.</summary>
    private static async Task TryAsync(ISystem system, string what, Func<Task> measure)
    {
        try
        {
            await measure();
        }
        catch (Exception e) when (e is InvalidOperationException or IOException or HttpRequestException)
        {
            Console.WriteLine($"left out: {system.Name}, {what}. {e.Message}");
        }
    }

    /// <summary>
    /// .NET compiles in steps, the last of them after seconds: goes on, with one request at a time and with many, until no more are answered than before.
    /// </summary>
    private static async Task WarmUpAsync(ICluster cluster, Row[] rows)
    {
        Row lightest = rows.MinBy(static row => row.InFlight)!;
        Row heaviest = rows.MaxBy(static row => row.InFlight)!;
        double before = 0;
        for (int i = 0; i < MaxWarmUps; i++)
        {
            await cluster.LoadAsync(lightest, WarmUp / 2);
            LoadResult seen = await cluster.LoadAsync(heaviest, WarmUp / 2);
            if (i >= MinWarmUps && seen.Answered < before * Steady)
            {
                break;
            }

            before = seen.Answered;
        }
    }

    private async Task<Sample> MeasureAsync(ISystem system, ICluster cluster, Row row, int round)
    {
        for (int repeated = 0; ; repeated++)
        {
            await cluster.LoadAsync(row, Settling);
            Usage before = await cluster.UsageAsync();
            LoadResult seen = await cluster.LoadAsync(row, options.Time);
            Usage used = await cluster.UsageAsync() - before;
            await RestAsync(cluster);
            if (seen.Failed == 0)
            {
                double each = 1 / seen.Answered;
                return new Sample(
                    system.Name, row, round, seen.Answered / seen.Seconds, seen.P50, seen.P99,
                    used.Processor.TotalMicroseconds * each, used.Syncs * each, used.Messages * each, repeated, seen.Beat);
            }

            if (repeated == MaxRepeats)
            {
                throw new InvalidOperationException($"The measurement failed: {system.Name} loses its leader each time under {row}.");
            }

            await cluster.WriteOnceAsync();
        }
    }

    /// <summary>What a system has put off, for the processor or the disk, must not fall into the next one's turn.</summary>
    private static async Task RestAsync(ICluster cluster)
    {
        for (int i = 0; i < MaxRests; i++)
        {
            Usage before = await cluster.UsageAsync();
            await Task.Delay(Rest);
            if ((await cluster.UsageAsync() - before).Processor < Rest / 3)
            {
                break;
            }
        }

        using var sync = Process.Start("sync");
        await sync.WaitForExitAsync();
    }

    /// <summary>A cluster's whole life: it starts, works until it is warm, and loses its leader.</summary>
    private async Task FailOverAsync(ISystem system, int round)
    {
        ClusterSetup setup = Setup(system, processes: 3, options.ElectionTimeout, lease: false);
        long began = Stopwatch.GetTimestamp();
        await using ICluster cluster = await system.StartAsync(setup);
        await cluster.WriteOnceAsync();
        Add(RowKind.Start);
        await cluster.LoadAsync(new Row(RowKind.Write, 3, 16, 1), WarmUp);
        began = Stopwatch.GetTimestamp();
        await cluster.KillLeaderAsync();
        await cluster.WriteOnceAsync();
        Add(RowKind.FailOver);

        void Add(RowKind kind)
        {
            double time = Stopwatch.GetElapsedTime(began).TotalMicroseconds;
            _samples.Add(new Sample(system.Name, new Row(kind, 3), round, double.NaN, time, double.NaN, double.NaN, double.NaN, double.NaN, 0));
        }
    }

    private ClusterSetup Setup(ISystem system, int processes, TimeSpan electionTimeout, bool lease)
    {
        string own = Path.Combine(folder, $"{++_clusters}-{system.Name}");
        return new ClusterSetup(Directory.CreateDirectory(own).FullName, processes, electionTimeout, lease);
    }

    /// <summary>What is measured of some systems, one after the other.</summary>
    private sealed record Turn(string What, IReadOnlyList<ISystem> Systems, Func<ISystem, int, Task> MeasureAsync);
}
