using System.Formats.Asn1;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace NexaLoak.Benchmarks.Phones.Internet;

/// <summary>Self-signed certificates of about 3 kB, so that a handshake costs as much traffic as with a public CA's chain.</summary>
internal static class Certificates
{
    // The enterprise number for examples, from RFC 5612.
    private const string PaddingOid = "1.3.6.1.4.1.32473.1";
    private const int PaddingBytes = 2600;

    public static X509Certificate2 Fleet { get; } = Create(PhoneFleet.Domain, $"*.{PhoneFleet.Domain}");

    public static X509Certificate2 Sites { get; } =
        Create([$"*.{Names.Zone}", Names.CloudflareApi, .. Names.ProbeTargets, .. Names.Resolvers]);

    public static string Trusted => $"{Fleet.ExportCertificatePem()}\n{Sites.ExportCertificatePem()}\n";

    private static X509Certificate2 Create(params string[] hosts)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var names = new SubjectAlternativeNameBuilder();
        foreach (string host in hosts)
        {
            if (IPAddress.TryParse(host, out IPAddress? address))
            {
                names.AddIpAddress(address);
            }
            else
            {
                names.AddDnsName(host);
            }
        }

        var padding = new AsnWriter(AsnEncodingRules.DER);
        padding.WriteOctetString(RandomNumberGenerator.GetBytes(PaddingBytes));
        var request = new CertificateRequest($"CN={hosts[0]}", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509Extension(PaddingOid, padding.Encode(), critical: false));
        return request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(89));
    }
}
