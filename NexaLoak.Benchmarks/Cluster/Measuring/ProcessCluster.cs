using System.Diagnostics;
using System.Globalization;
using NexaLoak.Benchmarks.Transfers;

namespace NexaLoak.Benchmarks.Cluster.Measuring;

/// <summary>A cluster whose processes understand <see cref="NodeCommands"/>.</summary>
internal sealed class ProcessCluster : ICluster
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly List<NodeProcess> _nodes;

    private ProcessCluster(List<NodeProcess> nodes) => _nodes = nodes;

    /// <summary>Starts the processes, all at once.</summary>
    public static async Task<ICluster> StartAsync(ClusterSetup setup, Func<NodeArguments, ProcessStartInfo> program)
    {
        LocalCluster.CreateCredentials(setup.Folder);
        string[] addresses = [.. Enumerable.Range(0, 3).Select(static _ => LocalCluster.FreeEndPoint().ToString())];
        int[][] groups = setup.Processes == 1 ? [[1, 2, 3]] : [[1], [2], [3]];
        return new ProcessCluster([.. await Task.WhenAll(groups.Select(
            ids => NodeProcess.StartAsync(ids[0], program(new NodeArguments(setup.Folder, ids, addresses, setup.ElectionTimeout, setup.Lease)))))]);
    }

    /// <inheritdoc/>
    public async Task WriteOnceAsync()
    {
        long began = Stopwatch.GetTimestamp();
        while (!(await Task.WhenAll(_nodes.Select(static node => node.AskAsync("try")))).Any(static answer => answer[0] > 0))
        {
            await WaitAsync(began);
        }
    }

    /// <inheritdoc/>
    public async Task<LoadResult> LoadAsync(Row row, TimeSpan time)
    {
        NodeProcess leader = await LeaderAsync();
        string verb = row.Kind == RowKind.Write ? "write" : "read";
        double[] seen = await leader.AskAsync(string.Create(CultureInfo.InvariantCulture, $"{verb} {row.Payload} {row.InFlight} {time.TotalMilliseconds:0}"));
        return new LoadResult(seen[0], seen[1], seen[2], seen[3], seen[4], seen.Length > 5 ? new HostBeat(seen[5], seen[6], seen[7]) : null);
    }

    /// <inheritdoc/>
    public async Task<Usage> UsageAsync()
    {
        double[][] counts = await Task.WhenAll(_nodes.Select(static node => node.AskAsync("counts")));
        return new Usage(
            TimeSpan.FromTicks(_nodes.Sum(static node => node.ProcessorTime.Ticks)),
            Sum(counts.Select(static count => count[0])),
            Sum(counts.Select(static count => count[1])));

        static double Sum(IEnumerable<double> counts) => counts.Any(static count => count < 0) ? double.NaN : counts.Sum();
    }

    /// <inheritdoc/>
    public async Task KillLeaderAsync()
    {
        NodeProcess leader = await LeaderAsync();
        _nodes.Remove(leader);
        leader.Dispose();
    }

    public ValueTask DisposeAsync()
    {
        foreach (NodeProcess node in _nodes)
        {
            node.Dispose();
        }

        return ValueTask.CompletedTask;
    }

    private async Task<NodeProcess> LeaderAsync()
    {
        long began = Stopwatch.GetTimestamp();
        while (true)
        {
            foreach (NodeProcess node in _nodes)
            {
                if ((await node.AskAsync("leads"))[0] > 0)
                {
                    return node;
                }
            }

            await WaitAsync(began);
        }
    }

    private static async Task WaitAsync(long began)
    {
        if (Stopwatch.GetElapsedTime(began) > Patience)
        {
            throw new InvalidOperationException("The measurement failed: nobody leads.");
        }

        await Task.Delay(1);
    }
}
