using System.Net;
using System.Net.Http.Json;
using NexaLoak.Benchmarks.Cluster.Own;

namespace NexaLoak.Benchmarks.Cluster.Services;

/// <summary>The manual's key-value sample.</summary>
internal sealed class SampleService(string assembly) : Service
{
    public override string Name => OwnSystem.Name;

    public override string Promise => "as a service, the key-value sample: synced on a majority, values in memory; plaintext";

    public override string[] CommandLine(int node, string data, string clientUrl, string[] peerUrls) =>
        [
            "dotnet",
            assembly,
            $"--urls={clientUrl}",
            $"--Data={data}",
            "--Kestrel:EndpointDefaults:Protocols=Http2",
            "--Raft:ClusterId=benchmark",
            $"--Raft:NodeId={node + 1}",
            "--Raft:Transport:AllowPlaintextOnLoopback=true",
            $"--Raft:Consensus:Priority={(node == 0 ? 100 : 0)}",
            .. peerUrls.Select(static (peer, i) => $"--Raft:Peers:{i + 1}={peer}"),
        ];

    public override string[] WriteRequest(string url, string value, string folder) => ["-H", ":method: PUT", $"{url}/kv/k?value={value}"];

    /// <summary>The other nodes have priority 0, and never campaign.</summary>
    public override Task<bool> LeadsAsync(HttpClient http, int node, string url) => Task.FromResult(node == 0);

    public override async Task<double> WriteAsync(HttpClient http, string url)
    {
        using var request = new HttpRequestMessage(HttpMethod.Put, $"{url}/kv/k?value=v")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        using HttpResponseMessage response = await http.SendAsync(request);
        return await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<double>();
    }
}
