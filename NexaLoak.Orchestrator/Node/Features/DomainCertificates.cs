using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace NexaLoak.Orchestrator.Features;

/// <summary>What there is to know of the domain's certificate.</summary>
internal static class DomainCertificates
{
    /// <summary>When it ends, in milliseconds since 1970-01-01 UTC; 0 while there is none that can be read. Where it is used, that is told.</summary>
    public static long EndsUnixMs(this IDomainCertificate certificate)
    {
        if (certificate.Pem is not { Length: > 0 } pem)
        {
            return 0;
        }

        try
        {
            using var read = X509Certificate2.CreateFromPem(pem);
            return new DateTimeOffset(read.NotAfter).ToUnixTimeMilliseconds();
        }
        catch (CryptographicException)
        {
            return 0;
        }
    }
}
