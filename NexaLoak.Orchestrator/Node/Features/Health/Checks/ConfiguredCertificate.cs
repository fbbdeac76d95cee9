using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Features.Health.Checks;

/// <summary>Reads the certificate of an inbound on UDP from its settings, because the node cannot do a QUIC handshake.</summary>
internal static class ConfiguredCertificate
{
    /// <summary>The one that the engine chooses for a name; <c>null</c> if the node can read none.</summary>
    public static PresentedCertificate? For(string name, IEnumerable<JsonObject> items)
    {
        PresentedCertificate[] all = [.. items.Select(item => Read(item, name)).OfType<PresentedCertificate>()];
        return Array.Find(all, certificate => certificate.MatchesName) ?? all.FirstOrDefault();
    }

    private static PresentedCertificate? Read(JsonObject item, string name)
    {
        X509Certificate2Collection chain = [];
        try
        {
            chain.ImportFromPem(item.Text("certificateFile") is [_, ..] file ? File.ReadAllText(file) : CertificateItems.InlineChain(item));
            return chain.Count == 0 ? null : Describe(chain, name);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException)
        {
            // The check's client then validates the certificate as an app does.
            return null;
        }
        finally
        {
            foreach (X509Certificate2 certificate in chain)
            {
                certificate.Dispose();
            }
        }
    }

    private static PresentedCertificate Describe(X509Certificate2Collection certificates, string name)
    {
        X509Certificate2 leaf = certificates[0];
        using var chain = new X509Chain { ChainPolicy = Handshake.NewChainPolicy() };
        chain.ChainPolicy.ExtraStore.AddRange(certificates);
        return new PresentedCertificate(
            leaf.GetCertHashString(HashAlgorithmName.SHA256),
            leaf.NotBefore,
            leaf.NotAfter,
            MatchesName: Uri.CheckHostName(name) is not UriHostNameType.Unknown && leaf.MatchesHostname(name),
            IsTrusted: chain.Build(leaf)
        );
    }
}
