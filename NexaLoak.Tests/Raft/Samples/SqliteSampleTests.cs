using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using NUnit.Framework;

namespace NexaLoak.Tests.Samples;

[Slow]
public sealed class SqliteSampleTests
{
    private const int LinesPerStep = 30;
    private const int LargeLine = 32 << 10;

    /// <summary><c>RAFT_SQLITE_ROUNDS</c> sets the number of rounds.</summary>
    [Test]
    [Long]
    public async Task Each_command_is_applied_exactly_once_across_kills_under_load()
    {
        int rounds = int.Parse(Environment.GetEnvironmentVariable("RAFT_SQLITE_ROUNDS") ?? "3", CultureInfo.InvariantCulture);
        using var cluster = new SqliteCluster("--Raft:Snapshots:Entries=20", "--Raft:Consensus:TrailingEntries=5")
        {
            // The processes are too short-lived to gain from optimized code, and compiling it costs CPU.
            Wrapper = ["env", "DOTNET_TC_CallCounting=0"],
        };
        int[] all = [.. Enumerable.Range(0, SqliteCluster.Size)];
        Array.ForEach(all, cluster.Start);
        var acknowledged = new ConcurrentDictionary<string, long>();
        using var stop = new CancellationTokenSource();
        Task load = Task.WhenAll(all.Select(node => AppendUntilAsync(cluster, node, acknowledged, stop.Token)));
        try
        {
            await ProgressAsync();
            var random = new Random(rounds);
            for (int round = 0; round < rounds; round++)
            {
                await KillAndRestartAsync(round % 10 == 2 ? all : [random.Next(all.Length)], waitsForReads: round % 2 == 0);
            }
        }
        finally
        {
            await stop.CancelAsync();
            await load;
        }

        int lines = await RequireExactlyOnceAsync(cluster, acknowledged);
        Array.ForEach(all, cluster.Kill);
        await TestContext.Out.WriteLineAsync(
            $"{rounds} rounds, {acknowledged.Count} acknowledged, {lines} applied, {cluster.SnapshotsInstalled} snapshots installed"
        );

        // A node that is not waited for may be killed again while it starts or installs a snapshot.
        async Task KillAndRestartAsync(int[] victims, bool waitsForReads)
        {
            Array.ForEach(victims, cluster.Kill);
            await (victims == all ? Task.CompletedTask : ProgressAsync());
            Array.ForEach(victims, cluster.Start);
            await (waitsForReads ? cluster.ReadAsync(victims[0], long.MaxValue) : Task.CompletedTask);
            await ProgressAsync();
        }

        Task ProgressAsync()
        {
            int goal = acknowledged.Count + LinesPerStep;
            return Eventually.Holds(() => acknowledged.Count >= goal || load.IsFaulted, "the cluster acknowledges commands");
        }
    }

    /// <summary>Prints times and asserts none, because they depend on the machine.</summary>
    [Test]
    [Nightly]
    public async Task Restart_times_with_1_GiB_of_state()
    {
        using var cluster = new SqliteCluster("--Raft:Snapshots:Entries=100000", "--Logging:LogLevel:Default=Warning");
        cluster.Start(0);
        cluster.Start(1);

        // The first start needs all founders. The third then stays down, and misses the whole state.
        cluster.Start(2);
        await Task.WhenAll(Enumerable.Range(0, SqliteCluster.Size).Select(node => cluster.ReadAsync(node, after: 0)));
        cluster.Kill(2);
        await MeasureRestartsAsync(cluster, "empty", nodes: 2, last: 0);

        long last = await FillAsync(cluster, lines: (1 << 30) / LargeLine);
        long began = Stopwatch.GetTimestamp();
        cluster.Start(2);
        await cluster.ReadAsync(2, last, limit: TimeSpan.FromMinutes(10));
        await TestContext.Out.WriteLineAsync($"a new follower served after {Stopwatch.GetElapsedTime(began).TotalSeconds:0.0} s");

        await MeasureRestartsAsync(cluster, "1 GiB", SqliteCluster.Size, last);
        Assert.That(Enumerable.Range(0, SqliteCluster.Size).Select(cluster.DatabaseBytes), Is.All.GreaterThanOrEqualTo(1L << 30));
    }

    private static async Task AppendUntilAsync(
        SqliteCluster cluster,
        int node,
        ConcurrentDictionary<string, long> acknowledged,
        CancellationToken stop
    )
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        for (int i = 0; !stop.IsCancellationRequested && await pace.WaitForNextTickAsync(CancellationToken.None); i++)
        {
            await Task.WhenAll(AppendAsync($"{node}-{i}-a"), AppendAsync($"{node}-{i}-b"));
        }

        async Task AppendAsync(string text)
        {
            if (await cluster.TryAppendAsync(node, text) is { } number)
            {
                acknowledged[text] = number;
            }
        }
    }

    /// <summary>A command with an unknown outcome may still arrive, so the nodes are compared up to a last line.</summary>
    private static async Task<int> RequireExactlyOnceAsync(SqliteCluster cluster, ConcurrentDictionary<string, long> acknowledged)
    {
        List<SqliteCluster.Line> lines = await cluster.ReadAllAsync(0);
        Assert.That(lines.CountBy(line => line.Text).Where(text => text.Value > 1), Is.Empty, "applied twice");
        Dictionary<string, long> numbers = lines.ToDictionary(line => line.Text, line => line.Number);
        Assert.That(acknowledged.Where(line => numbers.GetValueOrDefault(line.Key) != line.Value), Is.Empty, "lost or moved");
        for (int node = 1; node < SqliteCluster.Size; node++)
        {
            Assert.That((await cluster.ReadAllAsync(node)).Take(lines.Count), Is.EqualTo(lines), $"node {node + 1}");
        }

        return lines.Count;
    }

    private static async Task<long> FillAsync(SqliteCluster cluster, int lines)
    {
        string text = new('x', LargeLine);
        long[] numbers = await Task.WhenAll(Enumerable.Range(0, 32).Select(worker => AppendAsync(worker % 2)));
        return numbers.Max();

        async Task<long> AppendAsync(int node)
        {
            long number = 0;
            while (number < lines)
            {
                await Eventually.HoldsAsync(async () => (number = await cluster.TryAppendAsync(node, text) ?? 0) > 0, "a line is appended");
            }

            return number;
        }
    }

    /// <summary>From the start of a killed node's process to its first linearizable read, which returns the last line.</summary>
    private static async Task MeasureRestartsAsync(SqliteCluster cluster, string state, int nodes, long last)
    {
        List<double> seconds = [];
        for (int restart = 0; restart < 9; restart++)
        {
            int node = restart % nodes;
            cluster.Kill(node);
            long began = Stopwatch.GetTimestamp();
            cluster.Start(node);
            SqliteCluster.Line[] lines = await cluster.ReadAsync(node, last - 1);
            seconds.Add(Stopwatch.GetElapsedTime(began).TotalSeconds);
            Assert.That(lines.FirstOrDefault()?.Number ?? 0, Is.EqualTo(last));
        }

        seconds.Sort();
        string load = (await File.ReadAllTextAsync("/proc/loadavg")).Split(' ')[0];
        await TestContext.Out.WriteLineAsync($"{state}: median {seconds[4]:0.00} s, {seconds[0]:0.00}-{seconds[^1]:0.00} s, load {load}");
    }
}
