using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;

namespace NexaLoak.Tests.Released;

/// <summary>A copy of a released version's fleet in a folder of its own.</summary>
internal sealed class ReleasedFleet : IDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("released-fleet-").FullName;

    public ReleasedFleet(string version, string archive = "fleet.tar.gz")
    {
        using FileStream packed = File.OpenRead(ReleasedVersions.PathOf(version, archive));
        using var unpacked = new GZipStream(packed, CompressionMode.Decompress);
        TarFile.ExtractToDirectory(unpacked, _root, overwriteFiles: false);
    }

    public string[] Nodes { get; } = ["n1", "n2", "n3"];

    public string Cluster => (string)JsonNode.Parse(File.ReadAllText(ConfigurationOf("n1")))!["cluster"]!;

    public string PathOf(string name) => Path.Combine(_root, "fleet", name);

    public void Configure(string node, string key, JsonNode value)
    {
        JsonNode configuration = JsonNode.Parse(File.ReadAllText(ConfigurationOf(node)))!;
        configuration[key] = value;
        File.WriteAllText(ConfigurationOf(node), configuration.ToJsonString());
    }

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

    /// <summary>Reissues the certificates that are not valid today, with the same keys, names and extensions.</summary>
    public void RenewWhatExpired()
    {
        using X509Certificate2 authority = X509Certificate2.CreateFromPemFile(PathOf("ca.crt"), PathOf("ca.key"));
        using ECDsa key = authority.GetECDsaPrivateKey()!;
        DateTimeOffset now = DateTimeOffset.UtcNow;
        foreach (string file in Directory.GetFiles(_root, "*.crt", SearchOption.AllDirectories))
        {
            using X509Certificate2 old = X509Certificate2.CreateFromPem(File.ReadAllText(file));
            if (old.Issuer != authority.Subject || (old.NotBefore < now && old.NotAfter > now.AddDays(100)))
            {
                continue;
            }

            var request = new CertificateRequest(old.SubjectName, old.PublicKey, HashAlgorithmName.SHA256);
            old.Extensions.ToList().ForEach(request.CertificateExtensions.Add);
            DateTimeOffset end = now + (old.NotAfter - old.NotBefore);
            using X509Certificate2 renewed = request.Create(
                authority.SubjectName, X509SignatureGenerator.CreateForECDsa(key), now.AddDays(-1), end, old.SerialNumberBytes.Span);
            File.WriteAllText(file, renewed.ExportCertificatePem());
        }
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);
}
