using System.Diagnostics;
using System.Net;
using NexaLoak.Benchmarks.Cluster.Workload;
using NexaLoak.Benchmarks.Transfers;

namespace NexaLoak.Benchmarks.Cluster.Measuring;

/// <summary>A cluster whose processes understand <see cref="NodeCommands"/>.</summary>
internal sealed class ProcessCluster : ICluster
{
    private readonly List<NodeProcess> _nodes = [];
    private readonly List<DelayProxy> _proxies = [];
    private NodeProcess? _client;

    /// <inheritdoc/>
    public double PeakMemory => _nodes.Max(static node => node.PeakMemory);

    /// <summary>Starts the processes, all at once.</summary>
    public static async Task<ProcessCluster> StartAsync(ClusterSetup setup, IReadOnlyList<string> command)
    {
        LocalCluster.CreateCredentials(setup.Folder);
        var cluster = new ProcessCluster();
        try
        {
            Row row = setup.Row;
            string[] listen = [.. Enumerable.Range(0, 3).Select(static _ => LocalCluster.FreeEndPoint().ToString())];
            string[] addresses = row.RoundTrip == 0 ? listen : [.. listen.Select(address => cluster.AddProxy(address, row.RoundTrip))];
            int[][] groups = row.Processes == 1 ? [[1, 2, 3]] : [[1], [2], [3]];
            foreach (int[] ids in groups)
            {
                bool lease = row.Kind == RowKind.LeaseRead;
                var arguments = new NodeArguments(setup.Folder, ids, addresses, setup.ElectionTimeout, lease, listen, row.SnapshotEntries);
                cluster._nodes.Add(NodeProcess.Start(ids[0], new ProcessStartInfo(command[0], [.. command.Skip(1), .. arguments.Write()])));
            }

            await Task.WhenAll(cluster._nodes.Select(static node => node.ReadAsync())).WaitAsync(Poll.Timeout);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc/>
    public Task WriteOnceAsync() => WriteOnceAsync(_nodes);

    /// <inheritdoc/>
    public async Task<LoadResult> LoadAsync(Row row, TimeSpan time) => await LoadAsync(await ClientAsync(), row, time);

    /// <inheritdoc/>
    public async Task<Verification> VerifyAsync()
    {
        double[] result = await (await ClientAsync()).AskAsync("verify").WaitAsync(Poll.Timeout);
        return new Verification((int)result[0], (int)result[1]);
    }

    /// <inheritdoc/>
    public async Task<Usage> UsageAsync()
    {
        double[][] counts = await Task.WhenAll(_nodes.Select(static node => node.AskAsync("counts"))).WaitAsync(Poll.Timeout);
        var processor = TimeSpan.FromTicks(_nodes.Sum(static node => node.ProcessorTime.Ticks));
        return new Usage(processor, Column(0).Sum(), Column(1).Sum(), Column(2).Max(), Column(3).Order().ElementAt(counts.Length / 2));

        // An older build, as a baseline, has fewer counters.
        IEnumerable<double> Column(int i) => counts.Select(count => i < count.Length && count[i] >= 0 ? count[i] : double.NaN);
    }

    /// <summary>Kills or freezes the leader while it serves a load.</summary>
    /// <returns>The time until another node has committed a write.</returns>
    public async Task<TimeSpan> FailLeaderAsync(Row load, TimeSpan after, bool silently)
    {
        NodeProcess leader = await LeaderAsync();
        NodeProcess[] followers = [.. _nodes.Where(node => node != leader)];
        Task loading = LoadAsync(leader, load, Poll.Timeout);
        await Task.Delay(after);
        if (loading.IsCompleted || await FindAsync(followers, "leads") is not null)
        {
            throw new InvalidOperationException("The cluster lost its leader before the fault.");
        }

        var clock = Stopwatch.StartNew();
        leader.Stop(silently);
        await WriteOnceAsync(followers);
        return clock.Elapsed;
    }

    public async ValueTask DisposeAsync()
    {
        _nodes.ForEach(static node => node.Dispose());
        foreach (DelayProxy proxy in _proxies)
        {
            await proxy.DisposeAsync();
        }
    }

    private static Task WriteOnceAsync(IReadOnlyList<NodeProcess> nodes) =>
        Poll.UntilAsync("a committed write", async () => await FindAsync(nodes, "try") is not null);

    private static async Task<LoadResult> LoadAsync(NodeProcess leader, Row row, TimeSpan time)
    {
        (string verb, int amount) = row.Kind == RowKind.FixedRate ? ("rate", row.Rate) : (row.IsRead ? "read" : "write", row.InFlight);
        double[] result = await leader.AskAsync($"{verb} {row.Payload} {amount} {time.TotalMilliseconds:0}").WaitAsync(time + Poll.Timeout);
        return new LoadResult(result[0], result[1], result[2], result[3], result[4]);
    }

    private static async Task<NodeProcess?> FindAsync(IReadOnlyList<NodeProcess> nodes, string question)
    {
        double[][] answers = await Task.WhenAll(nodes.Select(node => node.AskAsync(question)));
        return nodes.Where((_, i) => answers[i][0] > 0).FirstOrDefault();
    }

    private async Task<NodeProcess> LeaderAsync()
    {
        NodeProcess? leader = null;
        await Poll.UntilAsync("a leader", async () => (leader = await FindAsync(_nodes, "leads")) is not null);
        return leader!;
    }

    /// <summary>All loads run in one process, because only it knows which writes were acknowledged.</summary>
    private async Task<NodeProcess> ClientAsync()
    {
        NodeProcess leader = await LeaderAsync();
        return (_client ??= leader) == leader ? leader : throw new InvalidOperationException("The leader has changed.");
    }

    private string AddProxy(string target, int roundTrip)
    {
        _proxies.Add(new DelayProxy(IPEndPoint.Parse(target), TimeSpan.FromMilliseconds(roundTrip)));
        return _proxies[^1].EndPoint.ToString();
    }
}
