using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Own;
using NexaLoak.Benchmarks.Cluster.Own.Node;
using NexaLoak.Benchmarks.Cluster.Workload;

namespace NexaLoak.Benchmarks.Cluster.Services;

/// <summary>A <see cref="TypedNode"/> as a service.</summary>
internal sealed class TypedService(IReadOnlyList<string> command) : OwnService
{
    public override string Name => OwnSystem.Name;

    public override string Promise => "as a service with sessions: synced on a majority, values in memory; plaintext";

    public override bool Has(Row row) => row.Kind == RowKind.TypedService;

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
}
