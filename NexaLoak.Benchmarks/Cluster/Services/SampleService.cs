using NexaLoak.Benchmarks.Cluster.Measuring;

namespace NexaLoak.Benchmarks.Cluster.Services;

/// <summary>The manual's key-value sample.</summary>
internal sealed class SampleService(string name, string assembly) : OwnService
{
    public override string Name => name;

    public override string Promise => "as a service, the key-value sample: synced on a majority, values in memory; plaintext";

    public override string[] CommandLine(ClusterSetup setup, int node, string clientUrl, string[] peerUrls) =>
        [
            "dotnet",
            assembly,
            $"--urls={clientUrl}",
            $"--Data={setup.Folder}/node{node}",
            "--Kestrel:EndpointDefaults:Protocols=Http2",
            "--Raft:ClusterId=benchmark",
            $"--Raft:NodeId={node + 1}",
            "--Raft:Transport:AllowPlaintextOnLoopback=true",
            $"--Raft:Consensus:Priority={(node == 0 ? 100 : 0)}",
            .. peerUrls.Select(static (peer, i) => $"--Raft:Peers:{i + 1}={peer}"),
        ];

    public override bool Has(Row row) => row.Kind == RowKind.Service;
}
