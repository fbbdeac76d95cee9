using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using DotNext.Net.Security;

namespace NexaLoak.Benchmarks.Cluster.Peers.DotNext;

/// <summary>Mutual TLS with the certificates that the benchmark has issued.</summary>
internal static class MutualTls
{
    public static SslOptions Load(string folder, int id)
    {
        var certificate = X509Certificate2.CreateFromPemFile(Path.Combine(folder, $"{id}.crt"), Path.Combine(folder, $"{id}.key"));
        X509Certificate2 authority = X509CertificateLoader.LoadCertificateFromFile(Path.Combine(folder, "ca.crt"));
        var context = SslStreamCertificateContext.Create(certificate, [authority], offline: true);
        var trust = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            CustomTrustStore = { authority },
        };
        return new SslOptions
        {
            ServerOptions =
            {
                ServerCertificateContext = context,
                ClientCertificateRequired = true,
                CertificateChainPolicy = trust,
            },
            ClientOptions =
            {
                ClientCertificateContext = context,
                TargetHost = "localhost",
                CertificateChainPolicy = trust,
            },
        };
    }
}
