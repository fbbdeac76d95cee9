using System.Diagnostics;
using System.Net.Sockets;
using NexaLoak.Benchmarks.Cluster.Floor;
using NexaLoak.Benchmarks.Cluster.Footprint;
using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Peers;
using NexaLoak.Benchmarks.Cluster.Services;

namespace NexaLoak.Benchmarks.Cluster;

/// <summary>Measures each row on each system in turn, every time on a new cluster. Only one is under load at a time.</summary>
internal sealed class Measurement(ClusterOptions options, IReadOnlyList<ISystem> systems, string folder, Action<Sample> onSample)
{
    private const int MaxAttempts = 3;

    private static readonly TimeSpan _steadyElectionTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan _slice = TimeSpan.FromMilliseconds(250);
    private static readonly Row _failoverLoad = new(RowKind.FixedRate, Payload: 16, Rate: 500);

    private readonly List<Sample> _samples = [];
    private readonly Random _random = new(1);

    /// <summary>Measurements that failed in every attempt, or ended with wrong values.</summary>
    public int Failures { get; private set; }

    public async Task<IReadOnlyList<Sample>> RunAsync()
    {
        for (int round = 1; round <= options.Rounds; round++)
        {
            // Idle nodes are watched for all rounds at once.
            foreach (Row row in options.Rows.Where(row => row.Kind != RowKind.Idle || round == 1))
            {
                Console.WriteLine($"round {round} of {options.Rounds}: {row}");
                ISystem[] order = [.. systems.Where(system => system.Has(row))];
                order = [.. order.Select((_, i) => order[(i + round - 1) % order.Length])];
                ISystem[][] turns = SharesTurn(row)
                    ? [[.. order.Where(static system => system is not FloorSystem)]]
                    : [.. order.Chunk(1)];
                for (int i = 0; i < turns.Length * options.TrialsOf(row); i++)
                {
                    await MeasureAsync(turns[i % turns.Length], row, round);
                }
            }
        }

        return _samples;
    }

    private bool SharesTurn(Row row) =>
        row.Kind == RowKind.Idle || (options.Interleave && !row.IsSingle && row.Kind is not (RowKind.FixedRate or RowKind.PeakMemory));

    private async Task MeasureAsync(ISystem[] turn, Row row, int round)
    {
        for (int attempt = 0; attempt < MaxAttempts; attempt++)
        {
            DirectoryInfo data = Directory.CreateDirectory(Path.Combine(folder, "cluster"));
            try
            {
                var setup = new ClusterSetup(data.FullName, row, row.IsSingle ? options.ElectionTimeout : _steadyElectionTimeout);
                Sample[] samples = await (row switch
                {
                    { IsSingle: true } => FailOverAsync((Library)turn[0], setup, round),
                    { Kind: RowKind.PeakMemory } => MemoryRun.MeasureAsync((Service)turn[0], setup, round),
                    { Kind: RowKind.Idle } => IdleRun.MeasureAsync(turn.Cast<Service>(), setup, options.Rounds, options.IdleTime),
                    _ => LoadAsync(turn, setup, round),
                });
                foreach (Sample sample in samples)
                {
                    _samples.Add(sample with { Repeated = attempt });
                    onSample(_samples[^1]);
                }

                return;
            }
            catch (InvalidDataException e)
            {
                // Another attempt could hide that a system loses writes.
                Console.WriteLine($"  {e.Message}");
                break;
            }
            catch (Exception e) when (e is InvalidOperationException or IOException or SocketException or HttpRequestException
                or TimeoutException)
            {
                string names = string.Join(" or ", turn.Select(static system => system.Name));
                Console.WriteLine($"  {names} failed in attempt {attempt + 1} of {MaxAttempts}: {e.Message}");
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

    private async Task<Sample[]> LoadAsync(ISystem[] turn, ClusterSetup setup, int round)
    {
        List<LoadRun> runs = [];
        try
        {
            foreach (ISystem system in turn)
            {
                string own = Directory.CreateDirectory(Path.Combine(setup.Folder, system.Name)).FullName;
                runs.Add(new LoadRun(system.Name, await system.StartAsync(setup with { Folder = own }), setup.Row));
                await runs[^1].WarmUpAsync(options.WarmUpOf(setup.Row));
            }

            // The floor has no log or snapshots, so it is steady from the start.
            TimeSpan time = turn is [FloorSystem] ? options.Time / 5 : options.TimeOf(setup.Row);
            int slices = turn.Length == 1 ? 1 : (int)(time / _slice);
            for (int i = 0; i < slices * runs.Count; i++)
            {
                await runs[i % runs.Count].AddSliceAsync(time / slices);
            }

            return await Task.WhenAll(runs.Select(run => run.FinishAsync(round)));
        }
        finally
        {
            await Task.WhenAll(runs.Select(static run => run.DisposeAsync().AsTask()));
        }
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
