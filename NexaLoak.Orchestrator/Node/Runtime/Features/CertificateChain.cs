using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Features;

/// <summary>A server's certificate, followed by those of its issuers.</summary>
/// <param name="Pem">The certificates, without any key.</param>
/// <param name="Names">The first one's DNS names and IP addresses.</param>
/// <param name="NotBefore">The start of its validity.</param>
/// <param name="NotAfter">The end of its validity.</param>
/// <param name="IsSelfSigned">Whether it is its own issuer.</param>
internal sealed record CertificateChain(string Pem, string[] Names, DateTimeOffset NotBefore, DateTimeOffset NotAfter, bool IsSelfSigned)
{
    /// <summary>The size above which a file is no certificate or key.</summary>
    public const int MaxBytes = 64 << 10;

    /// <summary>Whether it is for an IP address. Clients send no server name for one, so it must be a server's first.</summary>
    public bool HasAddress => Names.Any(IsAddress);

    /// <summary>Whether a certificate's name is an IP address.</summary>
    public static bool IsAddress(string name) => Uri.CheckHostName(name) is UriHostNameType.IPv4 or UriHostNameType.IPv6;

    /// <summary>Reads the certificates of a PEM text; <c>null</c> if it has none, or if a given key is not the first one's.</summary>
    public static CertificateChain? Parse(string pem, string? key = null)
    {
        X509Certificate2Collection all = [];
        try
        {
            using X509Certificate2 leaf = key is null ? X509Certificate2.CreateFromPem(pem) : X509Certificate2.CreateFromPem(pem, key);
            all.ImportFromPem(pem);
            IEnumerable<string> addresses = leaf
                .Extensions.OfType<X509SubjectAlternativeNameExtension>()
                .SelectMany(list => list.EnumerateIPAddresses())
                .Select(address => $"{address}");
            return new CertificateChain(
                all.ExportCertificatePems(),
                [.. DomainCertificates.NamesOf(leaf).Union(addresses)],
                leaf.NotBefore.ToUniversalTime(),
                leaf.NotAfter.ToUniversalTime(),
                leaf.Subject == leaf.Issuer
            );
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException or PlatformNotSupportedException)
        {
            return null;
        }
        finally
        {
            foreach (X509Certificate2 certificate in all)
            {
                certificate.Dispose();
            }
        }
    }

    /// <summary>The text of a certificate's or a key's file; empty if it cannot be read or is too large.</summary>
    public static string ReadFile(string file)
    {
        try
        {
            // A device or a pipe has no length, and a link has that of its target's name.
            FileSystemInfo target = File.ResolveLinkTarget(file, returnFinalTarget: true) ?? new FileInfo(file);
            return target is FileInfo { Length: > 0 and <= MaxBytes } ? File.ReadAllText(file) : "";
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            return "";
        }
    }

    /// <summary>Whether it is valid for all of some names, of which there must be one.</summary>
    public bool Covers(IReadOnlyList<string> names) => names.Count > 0 && names.All(name => DomainCertificates.Matches(Names, name));

    /// <summary>Its entry in the list of served certificates.</summary>
    public ServedCertificate ToServed(CertificateOrigin origin, string source = "") =>
        new(origin, Names, NotAfter.ToUnixTimeMilliseconds(), (long)(NotAfter - NotBefore).TotalMilliseconds)
        {
            Source = source,
            IsSelfSigned = IsSelfSigned,
        };
}
