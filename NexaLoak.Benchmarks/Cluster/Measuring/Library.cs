using NexaLoak.Benchmarks.Cluster.Workload;

namespace NexaLoak.Benchmarks.Cluster.Measuring;

/// <summary>A Raft library, measured in a program of its own that understands <see cref="NodeCommands"/>.</summary>
/// <param name="Name">What it is called.</param>
/// <param name="Promise">When it acknowledges, and whether it encrypts.</param>
/// <param name="HasLeases">Whether it can serve reads by lease.</param>
/// <param name="Command">The program, and its arguments before those of <see cref="NodeArguments"/>.</param>
internal sealed record Library(string Name, string Promise, bool HasLeases, params IReadOnlyList<string> Command) : ISystem
{
    /// <inheritdoc/>
    public bool Has(Row row) => row.IsRaw && (row.Kind != RowKind.LeaseRead || HasLeases);

    /// <inheritdoc/>
    public async Task<ICluster> StartAsync(ClusterSetup setup) => await ProcessCluster.StartAsync(setup, Command);
}
