using System.Net;
using System.Net.Http.Headers;
using NexaLoak.Benchmarks.Cluster.Measuring;

namespace NexaLoak.Benchmarks.Cluster.Services;

/// <summary>A key-value server that is measured over the network, without TLS.</summary>
internal abstract class Service : ISystem
{
    public abstract string Name { get; }

    public abstract string Promise { get; }

    /// <summary>The headers of every write, beginning with <c>:method</c>.</summary>
    public abstract (string Name, string Value)[] WriteHeaders { get; }

    public abstract bool Has(Row row);

    public Task<ICluster> StartAsync(ClusterSetup setup) => ServiceCluster.StartAsync(this, setup);

    /// <summary>The program and arguments of a node, counted from 0.</summary>
    public abstract string[] CommandLine(ClusterSetup setup, int node, string clientUrl, string[] peerUrls);

    public abstract (string Path, byte[] Body) WriteRequest(string key, string value);

    /// <summary>Creates the keys with their initial values. A service with one key needs no preparation.</summary>
    public virtual Task FillAsync(HttpClient http, string url, int keys) => Task.CompletedTask;

    /// <summary>Sends the request that <see cref="Http2Load"/> would, for values that are too large for it.</summary>
    public async Task SendWriteAsync(HttpClient http, string url, string key, string value)
    {
        (string path, byte[] body) = WriteRequest(key, value);
        using var request = new HttpRequestMessage(HttpMethod.Parse(WriteHeaders[0].Value), url + path)
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Content = body is [] ? null : new ByteArrayContent(body),
        };
        foreach ((string name, string text) in WriteHeaders.Skip(1))
        {
            (name == "content-type" ? (HttpHeaders)request.Content!.Headers : request.Headers).Add(name, text);
        }

        using HttpResponseMessage response = await http.SendAsync(request);
        if (await response.EnsureSuccessStatusCode().Content.ReadAsByteArrayAsync() is [])
        {
            throw new HttpRequestException($"{Name} did not acknowledge the write of {key}.");
        }
    }

    /// <summary>Takes a snapshot of at least this size, and computes a checksum. A service with a database on disk does neither.</summary>
    public virtual Task SaveAsync(HttpClient http, string url, long minBytes) => Task.CompletedTask;

    public abstract Task<bool> LeadsAsync(HttpClient http, int node, string url);

    /// <summary>Writes a value, and returns the position that the service gave it. Each write advances the position by one.</summary>
    public abstract Task<double> WriteAsync(HttpClient http, string url, string key, string value);

    /// <summary>Reads a key linearizably. Returns <c>null</c> if it is missing.</summary>
    public abstract Task<string?> ReadAsync(HttpClient http, string url, string key);
}
