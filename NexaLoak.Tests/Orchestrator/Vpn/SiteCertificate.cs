using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>A certificate for the service's domain, for servers whose document names files.</summary>
internal static class SiteCertificate
{
    public const string Domain = "vpn.example.com";

    /// <summary>Writes certificate and key into a node's folder.</summary>
    public static void Write(string folder) => SelfSigned.Write(folder, "site", Domain);

    /// <summary>What a document says about them.</summary>
    public static JsonObject Settings() => new()
    {
        ["security"] = "tls",
        ["tlsSettings"] = new JsonObject { ["certificates"] = new JsonArray(new JsonObject { ["certificateFile"] = "${folder}/site.crt", ["keyFile"] = "${folder}/site.key" }) },
    };

    /// <summary>Whether a server shows one.</summary>
    public static bool IsSame(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors) => certificate?.Subject == $"CN={Domain}";
}
