using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Own.Node;

namespace NexaLoak.Benchmarks.Cluster.Own;

/// <summary>Our library with a typed state machine and sessions.</summary>
internal sealed class TypedSystem(string name, IReadOnlyList<string> command) : ISystem
{
    public string Name => name;

    public string Promise => "typed, with sessions and checksums: synced on a majority; mutual TLS";

    public bool Has(Row row) => row.Kind == RowKind.TypedWrite;

    public async Task<ICluster> StartAsync(ClusterSetup setup) =>
        await ProcessCluster.StartAsync(setup, [.. command, TypedNode.Embedded, $"{setup.Row.Keys}"]);
}
