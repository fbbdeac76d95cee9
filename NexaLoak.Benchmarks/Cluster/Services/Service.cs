using NexaLoak.Benchmarks.Cluster.Measuring;

namespace NexaLoak.Benchmarks.Cluster.Services;

/// <summary>A key-value server that is measured over the network, without TLS.</summary>
internal abstract class Service : ISystem
{
    public abstract string Name { get; }

    public abstract string Promise { get; }

    public bool Has(Row row) => row.Kind == RowKind.Service;

    public Task<ICluster> StartAsync(ClusterSetup setup) => ServiceCluster.StartAsync(this, setup.Folder);

    /// <summary>The program and arguments of a node, counted from 0.</summary>
    public abstract string[] CommandLine(int node, string data, string clientUrl, string[] peerUrls);

    /// <summary>The arguments with which h2load writes a value.</summary>
    public abstract string[] WriteRequest(string url, string value, string folder);

    public abstract Task<bool> LeadsAsync(HttpClient http, int node, string url);

    /// <summary>Writes a value, and returns the position that the service gave it. Each write advances the position by one.</summary>
    public abstract Task<double> WriteAsync(HttpClient http, string url);
}
