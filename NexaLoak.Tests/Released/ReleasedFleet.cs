using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Emulators.Cloudflare;
using Raft.Core.Membership;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Tests.Released;

/// <summary>A copy of a released version's fleet in a folder of its own.</summary>
internal sealed class ReleasedFleet : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("released-fleet-").FullName;

    public ReleasedFleet(string version)
    {
        using FileStream packed = File.OpenRead(ReleasedVersions.PathOf(version, "fleet.tar.gz"));
        using var unpacked = new GZipStream(packed, CompressionMode.Decompress);
        TarFile.ExtractToDirectory(unpacked, _root, overwriteFiles: false);
    }

    public string[] Nodes { get; } = ["n1", "n2", "n3"];

    public string Cluster => (string)JsonNode.Parse(File.ReadAllText(ConfigurationOf("n1")))!["cluster"]!;

    public string ConfigurationOf(string node) => Path.Combine(_root, "fleet", node, "nexaloak.json");

    public string StorageOf(string node) => Path.Combine(_root, "fleet", node, "data", "raft");

    /// <summary>Where a node's status is to be had once it runs.</summary>
    public Uri ApiOf(string node) => new($"http://{JsonNode.Parse(File.ReadAllText(ConfigurationOf(node)))!["api"]!["listen"]}/");

    /// <summary>Gives all nodes the Cloudflare of today, since the one that they had is gone; nothing else of their configuration changes.</summary>
    public void Reach(CloudflareEmulator cloud)
    {
        foreach (string node in Nodes)
        {
            JsonNode configuration = JsonNode.Parse(File.ReadAllText(ConfigurationOf(node)))!;
            configuration["dns"]!["api"] = cloud.ApiBaseAddress.ToString();
            File.WriteAllText(ConfigurationOf(node), configuration.ToJsonString());
            File.WriteAllText(Path.Combine(_root, "fleet", node, "cloudflare.token"), cloud.Token);
        }
    }

    /// <summary>Issues certificates by the fleet's own authority where those of the nodes have expired: two years is what a node's last.</summary>
    public void RenewWhatExpired()
    {
        string fleet = Path.Combine(_root, "fleet");
        using ClusterCertificateAuthority authority = ClusterCertificateAuthority.Load(Path.Combine(fleet, "ca.crt"), Path.Combine(fleet, "ca.key"));
        for (int i = 0; i < Nodes.Length; i++)
        {
            (string certificate, string key) = (Path.Combine(fleet, Nodes[i], "node.crt"), Path.Combine(fleet, Nodes[i], "node.key"));
            using NodeCertificate issued = NodeCertificate.Load(certificate, key);
            if (issued.Certificate.NotAfter < DateTime.Now.AddDays(1))
            {
                using NodeCertificate renewed = authority.IssueNode(new NodeId((ulong)i + 1));
                renewed.Save(certificate, key);
            }
        }
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);
}
