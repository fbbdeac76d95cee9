using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace NexaLoak.Orchestrator.Features;

/// <summary>What there is to know of the domain's certificate.</summary>
internal static class DomainCertificates
{
    /// <summary>When it ends, in milliseconds since 1970-01-01 UTC; 0 while there is none that can be read. Where it is used, that is told.</summary>
    public static long EndsUnixMs(this IDomainCertificate certificate) =>
        Read(certificate.Pem, read => new DateTimeOffset(read.NotAfter).ToUnixTimeMilliseconds());

    /// <summary>Its lifetime in milliseconds; 0 while there is none that can be read.</summary>
    public static long LifetimeMs(this IDomainCertificate certificate) =>
        Read(certificate.Pem, read => (long)(read.NotAfter.ToUniversalTime() - read.NotBefore.ToUniversalTime()).TotalMilliseconds);

    /// <summary>Whether a PEM text begins with a certificate for a name.</summary>
    public static bool Covers(string pem, string name) => Read(pem, read => read.MatchesHostname(name));

    private static T Read<T>(string pem, Func<X509Certificate2, T> select)
        where T : struct
    {
        if (pem.Length == 0)
        {
            return default;
        }

        try
        {
            using var read = X509Certificate2.CreateFromPem(pem);
            return select(read);
        }
        catch (CryptographicException)
        {
            return default;
        }
    }
}
