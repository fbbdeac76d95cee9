using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace NexaLoak.Benchmarks.Fleet;

/// <summary>A VPN config that serves VLESS over TLS, and redirects all traffic to a port on loopback.</summary>
internal static class TlsTemplate
{
    /// <returns>The certificate's thumbprint.</returns>
    public static string WriteCertificate(string file, string domain)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 certificate = new CertificateRequest($"CN={domain}", key, HashAlgorithmName.SHA256).CreateSelfSigned(
            DateTimeOffset.UtcNow.AddDays(-1),
            DateTimeOffset.UtcNow.AddDays(30)
        );
        File.WriteAllText(file, $"{certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n");
        return certificate.Thumbprint;
    }

    public static string Document(string certificate, int targetPort) =>
        $$"""
            {
              "inbounds": [{
                "tag": "users", "listen": "${address}", "port": "${port}", "protocol": "vless",
                "settings": { "clients": [{ "id": "${user}" }], "decryption": "none" },
                "streamSettings": {
                  "security": "tls",
                  "tlsSettings": { "certificates": [{ "certificateFile": "{{certificate}}", "keyFile": "{{certificate}}" }] }
                }
              }],
              "outbounds": [{ "protocol": "freedom", "settings": { "redirect": "127.0.0.1:{{targetPort}}" } }]
            }
            """;
}
