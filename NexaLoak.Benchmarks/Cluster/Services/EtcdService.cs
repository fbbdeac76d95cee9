using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Workload;

namespace NexaLoak.Benchmarks.Cluster.Services;

/// <summary>etcd, through its gRPC API.</summary>
internal sealed class EtcdService(string program, string version) : Service
{
    private const int MaxPutsPerTransaction = 128;

    public override string Name => "etcd";

    public override string Promise => $"{version}: synced on a majority, versions in a database on disk; plaintext";

    public override (string Name, string Value)[] WriteHeaders =>
        [(":method", "POST"), ("content-type", "application/grpc"), ("te", "trailers")];

    /// <summary>Creating more than a million keys would take etcd several minutes per round.</summary>
    public override bool Has(Row row) => row.IsService && row.Keys <= 1_000_000;

    public override string[] CommandLine(ClusterSetup setup, int node, string clientUrl, string[] peerUrls) =>
        [
            program,
            $"--name=n{node}",
            $"--data-dir={setup.Folder}/node{node}",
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

    public override (string Path, byte[] Body) WriteRequest(string key, string value)
    {
        // A PutRequest in a gRPC frame. The key's length fits one byte, and the value's two.
        string length =
            value.Length < 0x80 ? $"{(char)value.Length}" : $"{(char)(0x80 | (value.Length & 0x7f))}{(char)(value.Length >> 7)}";
        byte[] message = Encoding.Latin1.GetBytes($"\x0a{(char)key.Length}{key}\x12{length}{value}");
        return ("/etcdserverpb.KV/Put", [0, 0, 0, (byte)(message.Length >> 8), (byte)message.Length, .. message]);
    }

    public override Task FillAsync(HttpClient http, string url, int keys) =>
        Parallel.ForEachAsync(
            Enumerable
                .Range(0, keys)
                .Select(Write.Initial)
                .Select(static write => $$"""{"requestPut":{{PutJson(write.Name, write.Text)}}}""")
                .Chunk(MaxPutsPerTransaction),
            new ParallelOptions { MaxDegreeOfParallelism = 16 },
            async (puts, _) => await PostAsync(http, $"{url}/v3/kv/txn", $$"""{"success":[{{string.Join(',', puts)}}]}""")
        );

    public override async Task<bool> LeadsAsync(HttpClient http, int node, string url)
    {
        JsonNode status = await PostAsync(http, $"{url}/v3/maintenance/status", "{}");
        return (string?)status["leader"] == (string?)status["header"]!["member_id"];
    }

    public override async Task<double> WriteAsync(HttpClient http, string url, string key, string value)
    {
        JsonNode reply = await PostAsync(http, $"{url}/v3/kv/put", PutJson(key, value));
        return double.Parse((string)reply["header"]!["revision"]!, CultureInfo.InvariantCulture);
    }

    public override async Task<string?> ReadAsync(HttpClient http, string url, string key)
    {
        JsonNode reply = await PostAsync(http, $"{url}/v3/kv/range", $$"""{"key":"{{Base64(key)}}"}""");
        return (string?)reply["kvs"]?[0]!["value"] is { } value ? Encoding.ASCII.GetString(Convert.FromBase64String(value)) : null;
    }

    private static string PutJson(string key, string value) => $$"""{"key":"{{Base64(key)}}","value":"{{Base64(value)}}"}""";

    private static string Base64(string text) => Convert.ToBase64String(Encoding.ASCII.GetBytes(text));

    private static async Task<JsonNode> PostAsync(HttpClient http, string url, string body)
    {
        using HttpResponseMessage response = await http.PostAsync(url, new StringContent(body));
        return JsonNode.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync())!;
    }
}
