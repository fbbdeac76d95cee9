using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Demo.Networks;

namespace NexaLoak.Benchmarks;

/// <summary>Sets up a fleet in network namespaces with the default preset and timers, and a standby name.</summary>
internal static class DefaultFleet
{
    public const string Domain = "vpn.example.com";
    public const string Standby = "spare.example.com";

    // The demo's fleets have faster timers.
    public static async Task RestoreDefaultsAsync(NetworkServer server, CancellationToken cancellationToken)
    {
        JsonObject root = JsonNode.Parse(await File.ReadAllTextAsync(server.Configuration, cancellationToken))!.AsObject();
        root.Remove("connections");
        root["detection"] = new JsonObject { ["checkTargets"] = new JsonArray(), ["checkCertificates"] = false };
        await File.WriteAllTextAsync(server.Configuration, root.ToJsonString(), cancellationToken);
    }

    public static async Task FoundAsync(NetworkFleet fleet, int voters, CancellationToken cancellationToken)
    {
        // Every process here trusts the certificate, and asks the emulated name server.
        string certificate = Path.Combine(fleet.Folder, "names.pem");
        await File.WriteAllTextAsync(certificate, CreateCertificate(), cancellationToken);
        Environment.SetEnvironmentVariable("SSL_CERT_FILE", certificate);
        await fleet.World.RunAsync(
            $$"""
            echo nameserver {{NetworkWorld.Border}} >{{fleet.Folder}}/resolv.conf
            mount --bind {{fleet.Folder}}/resolv.conf /etc/resolv.conf
            sysctl -qw net.ipv4.conf.all.route_localnet=1
            nft 'table ip names { chain arrive { type nat hook prerouting priority -100; }; }'
            nft add rule ip names arrive udp dport 53 dnat to {{fleet.Cloud.DnsEndPoint}}
            """,
            cancellationToken
        );
        await fleet.FoundAsync([.. Enumerable.Repeat("de", voters)], cancellationToken);
        NetworkServer voter = fleet.Servers[0];
        await voter.CommandAsync(cancellationToken, "secrets", "set", "domain-tls", "--file", certificate);
        JsonNode config = JsonNode.Parse(await voter.CommandAsync(cancellationToken, "vpn", "preset", "reality", "--print"))!;
        config["outbounds"]![0]!["settings"] = new JsonObject { ["redirect"] = Website.Place.ToString() };
        await ApplyAsync(fleet, config.ToJsonString(), ["vpn", "set"], cancellationToken);
        await voter.CommandAsync(cancellationToken, "vpn", "rollout", "--wait");
        await voter.CommandAsync(cancellationToken, "dns", "add", Standby);
    }

    public static string CreateCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={Domain}", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        Array.ForEach([Domain, Standby], names.AddDnsName);
        request.CertificateExtensions.Add(names.Build());
        using X509Certificate2 certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(90));
        return $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }

    public static async Task ApplyAsync(NetworkFleet fleet, string config, string[] command, CancellationToken cancellationToken)
    {
        string file = Path.Combine(fleet.Folder, $"{command[0]}.json");
        await File.WriteAllTextAsync(file, config, cancellationToken);
        await fleet.Servers[0].CommandAsync(cancellationToken, [.. command, file]);
    }

    public static string[] Published(NetworkFleet fleet) =>
        [.. fleet.Cloud.Records.Where(record => record.Type == "A").Select(record => record.Content).Distinct()];
}
