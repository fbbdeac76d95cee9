using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace NexaLoak.Orchestrator.Fleet.Membership;

/// <summary>Reads when a certificate in the state expires. For planners and findings; no command depends on it.</summary>
internal static class CertificateExpiry
{
    // The leader asks every second, and the state keeps the same string until the certificate is renewed.
    private static readonly ConditionalWeakTable<string, StrongBox<long?>> Known = [];

    /// <summary>Milliseconds since 1970-01-01 UTC; <c>null</c> if the text is not a certificate in PEM.</summary>
    public static long? Of(string pem) => Known.GetValue(pem, text => new StrongBox<long?>(Read(text))).Value;

    private static long? Read(string pem)
    {
        try
        {
            using var certificate = X509Certificate2.CreateFromPem(pem);
            return new DateTimeOffset(certificate.NotAfter).ToUnixTimeMilliseconds();
        }
        catch (CryptographicException)
        {
            return null;
        }
    }
}
