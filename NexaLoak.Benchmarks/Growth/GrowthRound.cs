using System.Diagnostics;
using NexaLoak.Benchmarks.Storage;
using NexaLoak.Benchmarks.Transfers;

namespace NexaLoak.Benchmarks.Growth;

/// <summary>Fills a new cluster of three <see cref="GrowthNode"/> processes, and then restarts and wipes a follower under load.</summary>
internal sealed class GrowthRound(string directory) : IDisposable
{
    private const int WritesPerSecond = 200;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(10);

    private readonly string[] _addresses = [.. Enumerable.Range(0, 3).Select(static _ => $"https://{LocalCluster.FreeEndPoint()}")];
    private readonly List<NodeProcess> _nodes = [];

    public async Task<GrowthResult> RunAsync(long bytes)
    {
        LocalCluster.CreateCredentials(directory);
        for (int id = 1; id <= _addresses.Length; id++)
        {
            await StartAsync(id);
        }

        await (await FindLeaderAsync()).AskAsync($"fill {bytes / GrowthNode.DocumentBytes}");
        double written = await MostWrittenAsync();
        long[] disk = await Task.WhenAll(_nodes.Select(node => DiskUse.OfAsync(DataOf(node.Id))));

        NodeProcess leader = await FindLeaderAsync();
        int follower = _nodes.First(node => node != leader).Id;
        await leader.AskAsync($"load {WritesPerSecond}");
        TimeSpan restart = await ReplaceAsync(follower, leader, bytes, wipe: false);
        TimeSpan rejoin = await ReplaceAsync(follower, leader, bytes, wipe: true);
        double[] writes = await leader.AskAsync("writes");
        return new(written / bytes, (double)disk.Max() / bytes, restart, rejoin, (int)writes[0], (int)writes[1]);
    }

    public void Dispose() => _nodes.ForEach(static node => node.Dispose());

    private static async Task<double> AskAsync(NodeProcess node, string request) => (await node.AskAsync(request))[0];

    private static async Task WaitUntilAsync(Func<Task<bool>> condition, string what)
    {
        var watch = Stopwatch.StartNew();
        while (!await condition())
        {
            await Task.Delay(watch.Elapsed < Timeout ? 100 : throw new TimeoutException($"Timed out waiting until {what}."));
        }
    }

    private async Task<NodeProcess> StartAsync(int id)
    {
        string[] arguments = [typeof(GrowthRound).Assembly.Location, "state-growth", "node", directory, $"{id}", .. _addresses];
        NodeProcess node = await NodeProcess.StartAsync(id, new ProcessStartInfo("dotnet", arguments));
        _nodes.Add(node);
        return node;
    }

    private Task<double[]> AskAllAsync(string request) => Task.WhenAll(_nodes.Select(node => AskAsync(node, request)));

    private async Task<NodeProcess> FindLeaderAsync()
    {
        int leader = -1;
        await WaitUntilAsync(async () => (leader = Array.IndexOf(await AskAllAsync("leads"), 1)) >= 0, "a node leads");
        return _nodes[leader];
    }

    /// <summary>Includes the snapshots that are still being written when the last command is applied.</summary>
    private async Task<double> MostWrittenAsync()
    {
        double[] written = [];
        await WaitUntilAsync(
            async () =>
            {
                await Task.Delay(TimeSpan.FromSeconds(3));
                (double[] before, written) = (written, await AskAllAsync("written"));
                return written.SequenceEqual(before);
            },
            "the nodes stop writing"
        );
        return written.Max();
    }

    /// <returns>The time from the new process's start until it is ready and has applied all that preceded it.</returns>
    private async Task<TimeSpan> ReplaceAsync(int id, NodeProcess leader, long bytes, bool wipe)
    {
        NodeProcess old = _nodes.Single(node => node.Id == id);
        _nodes.Remove(old);
        old.Dispose();
        if (wipe)
        {
            Directory.Delete(DataOf(id), recursive: true);
        }

        double index = Math.Max(1, await AskAsync(leader, "applied"));
        var watch = Stopwatch.StartNew();
        NodeProcess started = await StartAsync(id);
        await WaitUntilAsync(async () => await AskAsync(started, "applied") >= index, $"node {id} has caught up");
        TimeSpan elapsed = watch.Elapsed;
        double size = await AskAsync(started, "size");
        return size >= bytes ? elapsed : throw new InvalidOperationException($"Node {id} is ready with only {size} of {bytes} bytes.");
    }

    private string DataOf(int id) => Path.Combine(directory, $"{id}");
}
