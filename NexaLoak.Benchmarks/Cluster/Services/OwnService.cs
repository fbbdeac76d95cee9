using System.Net;

namespace NexaLoak.Benchmarks.Cluster.Services;

/// <summary>A service with the HTTP interface of the key-value sample.</summary>
internal abstract class OwnService : Service
{
    public override (string Name, string Value)[] WriteHeaders => [(":method", "PUT")];

    public override (string Path, byte[] Body) WriteRequest(string key, string value) => ($"/kv/{key}?value={value}", []);

    /// <summary>The other nodes have priority 0, and never campaign.</summary>
    public override Task<bool> LeadsAsync(HttpClient http, int node, string url) => Task.FromResult(node == 0);

    public override async Task<double> WriteAsync(HttpClient http, string url, string key, string value)
    {
        using HttpResponseMessage response = await SendAsync(http, HttpMethod.Put, url + WriteRequest(key, value).Path);
        return await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<double>();
    }

    public override async Task<string?> ReadAsync(HttpClient http, string url, string key)
    {
        using HttpResponseMessage response = await SendAsync(http, HttpMethod.Get, $"{url}/kv/{key}");
        return response.StatusCode == HttpStatusCode.NotFound ? null : await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync();
    }

    protected static async Task<HttpResponseMessage> SendAsync(HttpClient http, HttpMethod method, string url)
    {
        using var request = new HttpRequestMessage(method, url)
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        return await http.SendAsync(request);
    }
}
