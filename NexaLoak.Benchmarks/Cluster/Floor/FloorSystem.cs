using NexaLoak.Benchmarks.Cluster.Measuring;
using NexaLoak.Benchmarks.Cluster.Own.Node;
using Raft.Core.Consensus;

namespace NexaLoak.Benchmarks.Cluster.Floor;

/// <summary>The bare gRPC streams and a sync on each disk, measured like any other system.</summary>
/// <param name="command">The program of our own nodes.</param>
internal sealed class FloorSystem(IReadOnlyList<string> command) : ISystem
{
    private static readonly int MaxMessageBytes = new RaftOptions().MaxAppendBytes;

    /// <inheritdoc/>
    public string Name => StreamFloor.Name;

    /// <inheritdoc/>
    public string Promise => "one gRPC round trip and one sync per node for all requests in flight; mutual TLS";

    /// <inheritdoc/>
    public bool Has(Row row) =>
        row is { Kind: RowKind.Write or RowKind.Read, Processes: 3 } && (long)row.Payload * row.InFlight <= MaxMessageBytes;

    /// <inheritdoc/>
    public async Task<ICluster> StartAsync(ClusterSetup setup) => new FloorCluster(await ProcessCluster.StartAsync(setup, [.. command, Name]));
}
