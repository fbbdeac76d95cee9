using System.Net.Sockets;
using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Workload;

namespace NexaLoak.Benchmarks.Cluster.Services;

/// <summary>Three servers of a service, whose leader is called over one HTTP/2 connection.</summary>
internal sealed class ServiceCluster(Service service, int keys, string[] urls, ServerProcess[] servers) : ICluster
{
    /// <summary>Writes that only ask for the position go to a key of their own, where they cannot hide a lost write.</summary>
    private const string ProbeKey = "probe";

    private readonly WriteSequence _writes = new(keys);
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private int _leader;
    private int _probes;

    public static async Task<ICluster> StartAsync(Service service, ClusterSetup setup)
    {
        (string[] urls, string[] peers) = (FreeUrls(), FreeUrls());
        return new ServiceCluster(service, setup.Row.Keys, urls, await Task.WhenAll(urls.Select(StartNodeAsync)));

        Task<ServerProcess> StartNodeAsync(string url, int node) =>
            ServerProcess.StartAsync(service.CommandLine(setup, node, url, peers), log: Path.Combine(setup.Folder, $"node{node}.log"));

        static string[] FreeUrls() => [.. Enumerable.Range(0, 3).Select(static _ => $"http://{LocalCluster.FreeEndPoint()}")];
    }

    public async Task WriteOnceAsync()
    {
        await Poll.UntilAsync("a committed write", TryNextNodeAsync);
        await WatchAsync(service.FillAsync(_http, urls[_leader], keys));
    }

    public async Task<LoadResult> LoadAsync(Row row, TimeSpan time)
    {
        var client = new Http2Load(new Uri(urls[_leader]), service.WriteHeaders, _writes, write =>
            service.WriteRequest(write.Name, write.Text)
        );
        Task<LoadResult> load = Task.Run(() => client.Run(row.InFlight, time));
        await WatchAsync(load);
        return await load;
    }

    public async Task<Usage> UsageAsync()
    {
        Task<double> position = WriteAsync();
        await WatchAsync(position);
        var processor = TimeSpan.FromTicks(servers.Sum(static server => server.ProcessorTime.Ticks));
        return new Usage(processor, double.NaN, double.NaN, double.NaN, await position - ++_probes);
    }

    public async Task<Verification> VerifyAsync()
    {
        Task<Verification> result = _writes.VerifyAsync(
            key => service.ReadAsync(_http, urls[_leader], Write.NameOf(key)),
            static write => write.Text
        );
        await WatchAsync(result);
        return await result;
    }

    public ValueTask DisposeAsync()
    {
        Array.ForEach(servers, static server => server.Dispose());
        _http.Dispose();
        return ValueTask.CompletedTask;
    }

    private Task<double> WriteAsync() => service.WriteAsync(_http, urls[_leader], ProbeKey, $"{_probes}");

    /// <summary>Reports a server that has died, instead of the error that its client saw.</summary>
    private async Task WatchAsync(Task requests)
    {
        try
        {
            await requests;
        }
        catch (Exception error) when (error is IOException or SocketException or HttpRequestException)
        {
            // The connections of a process close before its exit code is known.
            Task exited = Task.WhenAny(servers.Select(static server => server.Exited));
            await exited.WaitAsync(TimeSpan.FromSeconds(1)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
        finally
        {
            Array.ForEach(servers, static server => server.ThrowIfExited());
        }
    }

    private async Task<bool> TryNextNodeAsync()
    {
        _leader = (_leader + 1) % urls.Length;
        servers[_leader].ThrowIfExited();
        try
        {
            return await service.LeadsAsync(_http, _leader, urls[_leader]) && await WriteAsync() > 0;
        }
        catch (HttpRequestException)
        {
            // The node is still starting.
            return false;
        }
    }
}
