using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace NexaLoak.Tests.Support;

internal static class SelfSigned
{
    /// <summary>A certificate with its key, valid between two days counted from now, and optionally for a host name or address.</summary>
    public static X509Certificate2 Create(string subject, string? host = null, double firstDay = -1, double lastDay = 1)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest($"CN={subject}", key, HashAlgorithmName.SHA256);
        if (host is not null)
        {
            var names = new SubjectAlternativeNameBuilder();
            if (IPAddress.TryParse(host, out IPAddress? address))
            {
                names.AddIpAddress(address);
            }
            else
            {
                names.AddDnsName(host);
            }

            request.CertificateExtensions.Add(names.Build());
        }

        DateTimeOffset now = DateTimeOffset.UtcNow;
        return request.CreateSelfSigned(now.AddDays(firstDay), now.AddDays(lastDay));
    }

    /// <summary>The certificate, an empty line, and the key.</summary>
    public static string Pem(string subject, string? host = null, double firstDay = -1, double lastDay = 1)
    {
        using X509Certificate2 certificate = Create(subject, host, firstDay, lastDay);
        using ECDsa key = certificate.GetECDsaPrivateKey()!;
        return $"{certificate.ExportCertificatePem()}\n\n{key.ExportPkcs8PrivateKeyPem()}\n";
    }

    /// <summary>Writes <c>NAME.crt</c> and <c>NAME.key</c>, and returns the path of the first.</summary>
    public static string Write(string folder, string name, string subject, string? host = null)
    {
        string[] parts = Pem(subject, host).Split("\n\n");
        string file = Path.Combine(folder, $"{name}.crt");
        File.WriteAllText(file, parts[0]);
        File.WriteAllText(Path.ChangeExtension(file, "key"), parts[1].TrimEnd());
        return file;
    }
}
