using System.Net;
using System.Net.Http.Json;
using NexaLoak.Benchmarks.Cluster.Workload;

namespace NexaLoak.Benchmarks.Cluster.Services;

/// <summary>A service with the HTTP interface of the key-value sample. Its first write creates all keys.</summary>
internal abstract class OwnService : Service
{
    public override (string Name, string Value)[] WriteHeaders => [(":method", "PUT")];

    public override (string Path, byte[] Body) WriteRequest(string key) => ($"/kv/{key}?value={KeySequence.Value}", []);

    /// <summary>The other nodes have priority 0, and never campaign.</summary>
    public override Task<bool> LeadsAsync(HttpClient http, int node, string url) => Task.FromResult(node == 0);

    public override async Task<double> WriteAsync(HttpClient http, string url, string key)
    {
        using var request = new HttpRequestMessage(HttpMethod.Put, url + WriteRequest(key).Path)
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        using HttpResponseMessage response = await http.SendAsync(request);
        return await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<double>();
    }
}
