using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace NexaLoak.Orchestrator.Features;

/// <summary>Reads the certificates of a <see cref="CertificateBundle"/>. One that cannot be read has no names and no expiry.</summary>
internal static class DomainCertificates
{
    /// <summary>The earliest expiry, in Unix milliseconds; 0 without a certificate.</summary>
    public static long EndsUnixMs(this IDomainCertificate certificate) => FirstToExpire(certificate).EndsUnixMs;

    /// <summary>The lifetime of the certificate that expires first, in milliseconds; 0 without one.</summary>
    public static long LifetimeMs(this IDomainCertificate certificate) => FirstToExpire(certificate).LifetimeMs;

    /// <summary>Whether a bundle has a certificate for a name.</summary>
    public static bool Covers(string bundle, string name) => CertificateBundle.Split(bundle).Any(pem => Matches(NamesOf(pem), name));

    /// <summary>Whether a certificate with these names is valid for a name. A wildcard matches one label.</summary>
    public static bool Matches(IEnumerable<string> names, string name)
    {
        string wildcard = name.IndexOf('.', StringComparison.Ordinal) is > 0 and var dot ? $"*{name[dot..]}" : name;
        return names.Any(one =>
            one.Equals(name, StringComparison.OrdinalIgnoreCase) || one.Equals(wildcard, StringComparison.OrdinalIgnoreCase)
        );
    }

    /// <summary>The names of the first certificate in a PEM text.</summary>
    public static string[] NamesOf(string pem) => Read(pem, NamesOf) ?? [];

    /// <summary>A certificate's DNS names, or its common name if it has none.</summary>
    public static string[] NamesOf(X509Certificate2 certificate)
    {
        string[] names =
        [
            .. certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().SelectMany(list => list.EnumerateDnsNames()),
        ];
        return names.Length == 0 && certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false) is { Length: > 0 } common
            ? [common]
            : names;
    }

    /// <summary>
    /// The positions of the entries in the order in which a server tries them for a client's server name (SNI). The first is the one for
    /// the main name, because it also answers clients that send no name or an unknown one.
    /// </summary>
    public static int[] Rank(IReadOnlyList<string> entries, string mainName)
    {
        string[][] names = [.. entries.Select(NamesOf)];

        // A certificate that lists several names comes after those for one, and a name comes before the wildcard of its parent.
        int[] ranked =
        [
            .. Enumerable
                .Range(0, entries.Count)
                .OrderBy(index => names[index].Select(name => name.Replace("*.", "", StringComparison.Ordinal)).Distinct().Count())
                .ThenByDescending(index => names[index].Min(name => (int?)name.Length)),
        ];
        return [.. ranked.Where(index => Matches(names[index], mainName)).Take(1).Union(ranked)];
    }

    private static (long EndsUnixMs, long LifetimeMs) FirstToExpire(IDomainCertificate certificate) =>
        CertificateBundle
            .Split(certificate.Pem)
            .Select(pem => Read(pem, ValidityOf))
            .Where(validity => validity.EndsUnixMs != 0)
            .Order()
            .FirstOrDefault();

    private static (long EndsUnixMs, long LifetimeMs) ValidityOf(X509Certificate2 certificate)
    {
        (DateTimeOffset from, DateTimeOffset until) = (certificate.NotBefore, certificate.NotAfter);
        return (until.ToUnixTimeMilliseconds(), (long)(until - from).TotalMilliseconds);
    }

    private static T? Read<T>(string pem, Func<X509Certificate2, T> select)
    {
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
