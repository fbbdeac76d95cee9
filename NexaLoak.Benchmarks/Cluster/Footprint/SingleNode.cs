using System.Diagnostics;
using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Services;
using NexaLoak.Benchmarks.Cluster.Workload;

namespace NexaLoak.Benchmarks.Cluster.Footprint;

/// <summary>A cluster of one server that holds the keys of a row.</summary>
internal sealed class SingleNode(Service service, ClusterSetup setup) : IDisposable
{
    private const int SampledKeys = 256;
    private const int WritesInFlight = 64;

    private static readonly TimeSpan _timeout = TimeSpan.FromMinutes(10);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = _timeout };
    private readonly string _url = $"http://{LocalCluster.FreeEndPoint()}";
    private readonly string _peerUrl = $"http://{LocalCluster.FreeEndPoint()}";
    private readonly Row _row = setup.Row;
    private ServerProcess? _server;

    public Service Service => service;

    public ServerProcess Server => _server ?? throw new InvalidOperationException("The node has not started.");

    /// <summary>Kills the previous process, if there is one, and completes when the new one has answered a linearizable read.</summary>
    public async Task StartAsync()
    {
        _server?.Dispose();
        _server = null;
        _server = await ServerProcess.StartAsync(service.CommandLine(setup, 0, _url, [_peerUrl]), Path.Combine(setup.Folder, "node.log"));
        for (var clock = Stopwatch.StartNew(); ; await Task.Delay(100))
        {
            _server.ThrowIfExited();
            try
            {
                await service.ReadAsync(_http, _url, Write.NameOf(0));
                return;
            }
            catch (HttpRequestException) when (clock.Elapsed < _timeout)
            {
                // The node is still starting.
            }
        }
    }

    /// <summary>
    /// Values of the usual size are created in bulk, because there are millions. Larger ones are written one by one, because batches would
    /// stay in etcd's memory: it compacts its log by the number of entries.
    /// </summary>
    public Task FillAsync() =>
        _row.Payload == Write.TextLength
            ? service.FillAsync(_http, _url, _row.Keys)
            : Parallel.ForAsync(0, _row.Keys, new ParallelOptions { MaxDegreeOfParallelism = WritesInFlight }, async (key, _) =>
                await service.SendWriteAsync(_http, _url, Write.NameOf(key), ValueOf(key))
            );

    public Task SaveAsync() => service.SaveAsync(_http, _url, minBytes: (long)_row.Keys * _row.Payload);

    /// <summary>Reads keys at even distances, from the first to the last.</summary>
    /// <exception cref="InvalidDataException">One of them lacks its value.</exception>
    public async Task VerifyAsync()
    {
        var result = new Verification(0, 0);
        for (long i = 0; i < SampledKeys; i++)
        {
            int key = (int)(i * (_row.Keys - 1) / (SampledKeys - 1));
            result = result.Add(await service.ReadAsync(_http, _url, Write.NameOf(key)) == ValueOf(key));
        }

        result.RequireSuccess(service.Name);
    }

    public void Dispose()
    {
        _server?.Dispose();
        _http.Dispose();
    }

    private string ValueOf(int key) => string.Concat(Enumerable.Repeat(Write.Initial(key).Text, _row.Payload / Write.TextLength));
}
