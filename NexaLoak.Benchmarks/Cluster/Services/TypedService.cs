using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Own.Node;
using NexaLoak.Benchmarks.Cluster.Workload;

namespace NexaLoak.Benchmarks.Cluster.Services;

/// <summary>A <see cref="TypedNode"/> as a service.</summary>
internal sealed class TypedService(string name, IReadOnlyList<string> command) : OwnService
{
    public override string Name => name;

    public override string Promise => "as a service with sessions: synced on a majority, values in memory; plaintext";

    public override bool Has(Row row) => row.Kind == RowKind.TypedService || row.IsFootprint;

    public override string[] CommandLine(ClusterSetup setup, int node, string clientUrl, string[] peerUrls)
    {
        string[] peers = [.. peerUrls.Select(static url => new Uri(url).Authority)];
        var arguments = new NodeArguments(setup.Folder, [node + 1], peers, setup.ElectionTimeout, Lease: false, peers, SnapshotEntries: 0);
        return [.. command, TypedNode.Service, $"{setup.Row.Keys}", clientUrl, .. arguments.Write()];
    }

    public override async Task FillAsync(HttpClient http, string url, int keys)
    {
        using HttpResponseMessage response = await SendAsync(http, HttpMethod.Post, $"{url}/fill");
        response.EnsureSuccessStatusCode();
    }

    public override async Task SaveAsync(HttpClient http, string url, long minBytes)
    {
        using HttpResponseMessage response = await SendAsync(http, HttpMethod.Post, $"{url}/save");
        long bytes = await response.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<long>();
        if (bytes < minBytes)
        {
            throw new InvalidDataException($"The snapshot of {name} has {bytes:N0} bytes, but its values alone have {minBytes:N0}.");
        }
    }
}
