using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Demo.Processes;

namespace NexaLoak.Orchestrator.Demo.Scenarios;

/// <summary>The VPN document for scenarios with users of the fleet: the demo's own, with TLS and a place for them.</summary>
internal static class UserDocument
{
    /// <summary>The certificate and key, beside the configuration of the server that received them.</summary>
    public const string CertificateFile = "site.pem";

    /// <summary>The VPN config template, in the same directory.</summary>
    public const string TemplateFile = "users.json";

    /// <summary>Gives it to the fleet.</summary>
    public static async Task SetAsync(DemoServer server, CancellationToken cancellationToken) =>
        await SetAsync(server.Configuration, await ScenarioContext.CommandAsync(cancellationToken, "vpn", "show", "--operator", "--config", server.Configuration), cancellationToken);

    /// <summary>Gives it to a fleet that has no document yet.</summary>
    /// <param name="configuration">Of a server that votes.</param>
    /// <param name="usual">The document without users.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public static async Task SetAsync(string configuration, string usual, CancellationToken cancellationToken)
    {
        string folder = Path.GetDirectoryName(configuration)!;
        string certificate = Path.Combine(folder, CertificateFile);
        await File.WriteAllTextAsync(certificate, MakeCertificate(), cancellationToken);
        await ScenarioContext.CommandAsync(cancellationToken, "secrets", "set", "domain-tls", "--file", certificate, "--config", configuration);

        JsonNode document = JsonNode.Parse(usual)!;
        JsonNode inbound = document["inbounds"]![0]!;
        inbound["settings"]!["clients"]!.AsArray().Add((JsonNode)new JsonObject { ["id"] = "${user}" });
        inbound["streamSettings"] = new JsonObject
        {
            ["security"] = "tls",
            ["tlsSettings"] = new JsonObject { ["certificates"] = new JsonArray(new JsonObject { ["certificateFile"] = "${tls}", ["keyFile"] = "${tls}" }) },
        };

        // The chaos scenario judges the apps by the 15 s of this mode.
        document["nexaloak"] ??= new JsonObject();
        document["nexaloak"]!["failover"] = "fast";
        string file = Path.Combine(folder, TemplateFile);
        await File.WriteAllTextAsync(file, document.ToJsonString(), cancellationToken);
        await ScenarioContext.CommandAsync(cancellationToken, "vpn", "set", file, "--config", configuration);

        // If the previous config already serves, users get links only after the rollout.
        await ScenarioContext.CommandAsync(cancellationToken, "vpn", "rollout", "--wait", "--config", configuration);
    }

    private static string MakeCertificate()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        DateTimeOffset now = DateTimeOffset.UtcNow;
        var request = new CertificateRequest("CN=vpn.example.com", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName("vpn.example.com");
        request.CertificateExtensions.Add(names.Build());
        using X509Certificate2 certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        return $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }
}
