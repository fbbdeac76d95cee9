using System.Diagnostics;
using System.Globalization;
using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Peers;
using NexaLoak.Benchmarks.Cluster.Workload;

namespace NexaLoak.Benchmarks.Cluster.Services;

/// <summary>Three servers of a service, whose leader h2load calls over one HTTP/2 connection.</summary>
internal sealed class ServiceCluster(Service service, string folder, string[] urls, ServerProcess[] servers) : ICluster
{
    public const string Client = "/usr/bin/h2load";

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private int _leader;
    private int _probes;

    public static async Task<ICluster> StartAsync(Service service, string folder)
    {
        (string[] urls, string[] peers) = (FreeUrls(), FreeUrls());
        return new ServiceCluster(service, folder, urls, await Task.WhenAll(urls.Select(StartNodeAsync)));

        Task<ServerProcess> StartNodeAsync(string url, int node)
        {
            string data = Path.Combine(folder, $"node{node}");
            return ServerProcess.StartAsync(service.CommandLine(node, data, url, peers), log: $"{data}.log");
        }

        static string[] FreeUrls() => [.. Enumerable.Range(0, 3).Select(static _ => $"http://{LocalCluster.FreeEndPoint()}")];
    }

    public Task WriteOnceAsync() => Poll.UntilAsync("a committed write", TryNextNodeAsync);

    public async Task<LoadResult> LoadAsync(Row row, TimeSpan time)
    {
        string log = Path.Combine(folder, "requests.tsv");
        File.Delete(log);
        string[] request = service.WriteRequest(urls[_leader], new string('v', row.Payload), folder);
        string[] options = ["-c1", $"-m{row.InFlight}", $"-D{time.TotalMilliseconds:0}ms", $"--log-file={log}"];
        await PeerTools.RunAsync(new ProcessStartInfo(Client, [.. options, .. request]));

        var latencies = new LatencyHistogram();
        int failed = 0;
        foreach (string line in File.ReadLines(log))
        {
            if (line.Split('\t') is [_, "200", string microseconds, ..])
            {
                latencies.Add(TimeSpan.FromMicroseconds(long.Parse(microseconds, CultureInfo.InvariantCulture)));
            }
            else
            {
                failed++;
            }
        }

        return latencies.Summarize(time, failed);
    }

    public async Task<Usage> UsageAsync()
    {
        var processor = TimeSpan.FromTicks(servers.Sum(static server => server.ProcessorTime.Ticks));
        return new Usage(processor, double.NaN, double.NaN, double.NaN, await service.WriteAsync(_http, urls[_leader]) - ++_probes);
    }

    public ValueTask DisposeAsync()
    {
        Array.ForEach(servers, static server => server.Dispose());
        _http.Dispose();
        return ValueTask.CompletedTask;
    }

    private async Task<bool> TryNextNodeAsync()
    {
        _leader = (_leader + 1) % urls.Length;
        servers[_leader].ThrowIfExited();
        try
        {
            return await service.LeadsAsync(_http, _leader, urls[_leader]) && await service.WriteAsync(_http, urls[_leader]) > 0;
        }
        catch (HttpRequestException)
        {
            // The node is still starting.
            return false;
        }
    }
}
