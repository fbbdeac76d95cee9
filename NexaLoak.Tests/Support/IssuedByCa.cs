using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace NexaLoak.Tests.Support;

/// <summary>A certificate whose issuer is not its subject, with its key, both in PEM. No machine trusts it.</summary>
internal sealed record IssuedByCa(string Chain, string Key)
{
    /// <summary>One for DNS names and IP addresses, separated by spaces. Like those of Let's Encrypt, it needs no subject.</summary>
    public static IssuedByCa Create(string names, double hoursLeft, double lifetimeHours = 160, string subject = "")
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(subject, key, HashAlgorithmName.SHA256);
        var list = new SubjectAlternativeNameBuilder();
        foreach (string name in names.Split(' '))
        {
            if (IPAddress.TryParse(name, out IPAddress? address))
            {
                list.AddIpAddress(address);
            }
            else
            {
                list.AddDnsName(name);
            }
        }

        request.CertificateExtensions.Add(list.Build(critical: true));
        DateTimeOffset end = DateTimeOffset.UtcNow.AddHours(hoursLeft);
        var signer = X509SignatureGenerator.CreateForECDsa(key);
        using X509Certificate2 issued = request.Create(new("CN=CA"), signer, end.AddHours(-lifetimeHours), end, [1]);
        return new IssuedByCa(issued.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }
}
