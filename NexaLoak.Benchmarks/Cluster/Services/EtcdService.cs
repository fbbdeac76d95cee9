using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;

namespace NexaLoak.Benchmarks.Cluster.Services;

/// <summary>etcd, through its gRPC API.</summary>
internal sealed class EtcdService(string program, string version) : Service
{
    public override string Name => "etcd";

    public override string Promise => $"{version}: synced on a majority, versions in a database on disk; plaintext";

    public override string[] CommandLine(int node, string data, string clientUrl, string[] peerUrls) =>
        [
            program,
            $"--name=n{node}",
            $"--data-dir={data}",
            "--log-level=fatal",
            "--logger=zap",
            $"--listen-client-urls={clientUrl}",
            $"--advertise-client-urls={clientUrl}",
            $"--listen-peer-urls={peerUrls[node]}",
            $"--initial-advertise-peer-urls={peerUrls[node]}",
            $"--initial-cluster={string.Join(',', peerUrls.Select(static (peer, i) => $"n{i}={peer}"))}",
            "--snapshot-count=100000",
            "--quota-backend-bytes=8589934592",
        ];

    public override string[] WriteRequest(string url, string value, string folder)
    {
        // A PutRequest with the key "k", in a gRPC frame. Each length must fit one byte.
        ArgumentOutOfRangeException.ThrowIfGreaterThan(value.Length, sbyte.MaxValue);
        byte[] message = [0x0a, 1, (byte)'k', 0x12, (byte)value.Length, .. Encoding.ASCII.GetBytes(value)];
        string body = Path.Combine(folder, "request");
        File.WriteAllBytes(body, [0, 0, 0, 0, (byte)message.Length, .. message]);
        return ["-H", "content-type: application/grpc", "-H", "te: trailers", "-d", body, $"{url}/etcdserverpb.KV/Put"];
    }

    public override async Task<bool> LeadsAsync(HttpClient http, int node, string url)
    {
        JsonNode status = await PostAsync(http, $"{url}/v3/maintenance/status", "{}");
        return (string?)status["leader"] == (string?)status["header"]!["member_id"];
    }

    public override async Task<double> WriteAsync(HttpClient http, string url)
    {
        JsonNode reply = await PostAsync(http, $"{url}/v3/kv/put", """{"key":"aw==","value":"dg=="}""");
        return double.Parse((string)reply["header"]!["revision"]!, CultureInfo.InvariantCulture);
    }

    private static async Task<JsonNode> PostAsync(HttpClient http, string url, string body)
    {
        using HttpResponseMessage response = await http.PostAsync(url, new StringContent(body));
        return JsonNode.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync())!;
    }
}
