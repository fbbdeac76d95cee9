using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Raft.Transport.Grpc.Security;

/// <summary>
/// Certificates that count no more, although they have not expired: those that the revocation lists of their authorities name
/// (<see cref="ClusterCertificateAuthority.Revoke"/>). Immutable; safe to use from any thread.
/// </summary>
public sealed class RevokedCertificates
{
    private const string PemBegin = "-----BEGIN ";

    // By serial number, the keys of the authorities that have revoked it: another authority may have given the same number, and the same name.
    private readonly ILookup<string, string> _revoked;

    private RevokedCertificates(IEnumerable<(string SerialNumber, string AuthorityKey)> revoked, IReadOnlyList<string> ignored)
    {
        _revoked = revoked.Distinct().ToLookup(static r => r.SerialNumber, static r => r.AuthorityKey);
        Ignored = ignored;
    }

    /// <summary>Nothing is revoked.</summary>
    public static RevokedCertificates None { get; } = new([], []);

    /// <summary>One line for each part of the text that revokes nothing, such as a list that none of the authorities has signed, and why.</summary>
    public IReadOnlyList<string> Ignored { get; }

    /// <summary>How many serial numbers are revoked.</summary>
    internal int Count => _revoked.Count;

    /// <summary>
    /// Reads any number of X.509 revocation lists in PEM form, one after the other, with or without text between them. The dates in them do not matter. A list
    /// that can't be used does not keep the others from counting; <see cref="Ignored"/> names it.
    /// </summary>
    /// <param name="pem">The lists; nothing is revoked when it is empty.</param>
    /// <param name="authorities">Whose lists count. Not needed afterwards.</param>
    /// <exception cref="CertificateException">The text is not in PEM form, or a part of it begins and does not end, as in a file that is half written.</exception>
    public static RevokedCertificates Parse(string pem, X509Certificate2Collection authorities)
    {
        ArgumentNullException.ThrowIfNull(pem);
        ArgumentNullException.ThrowIfNull(authorities);
        var revoked = new List<(string, string)>();
        var ignored = new List<string>();
        ReadOnlySpan<char> rest = pem;
        int number = 0;
        while (PemEncoding.TryFind(rest, out PemFields part))
        {
            RequireText(rest[..part.Location.Start], number);
            number++;
            if (Read(rest, part, authorities, revoked) is { } problem)
            {
                ignored.Add($"Part {number} revokes nothing, because {problem}.");
            }

            rest = rest[part.Location.End..];
        }

        RequireText(rest, number);
        return number > 0 || rest.IsWhiteSpace()
            ? new RevokedCertificates(revoked, ignored)
            : throw new CertificateException("The text contains no revocation list in PEM format.");
    }

    /// <summary>True when the authority that has issued the certificate has revoked it.</summary>
    public bool Contains(X509Certificate2 certificate)
    {
        ArgumentNullException.ThrowIfNull(certificate);
        return _revoked[RevocationList.Format(certificate.SerialNumberBytes)].Any(key => IsIssuedWith(key, certificate));
    }

    /// <summary>Says why a certificate is refused; <c>null</c> when it is not revoked.</summary>
    internal string? RefusalOf(X509Certificate2 certificate)
        => Contains(certificate) ? $"its certificate ({certificate.Subject}, serial number {certificate.SerialNumber}) is revoked" : null;

    /// <summary>These and others.</summary>
    internal RevokedCertificates And(RevokedCertificates others) => new([.. Pairs(), .. others.Pairs()], []);

    private static bool IsIssuedWith(string authorityKey, X509Certificate2 certificate)
        => SignedContent.Read(certificate.RawDataMemory)
            .IsSignedBy(PublicKey.CreateFromSubjectPublicKeyInfo(Convert.FromHexString(authorityKey), out _));

    // What begins here has no end: to go on without it would be to forget whom it revokes.
    private static void RequireText(ReadOnlySpan<char> between, int number)
    {
        if (between.Contains(PemBegin, StringComparison.Ordinal))
        {
            throw new CertificateException($"Part {number + 1} is cut off or malformed.");
        }
    }

    /// <summary>Reads one part of the text.</summary>
    /// <returns>Why it revokes nothing; <c>null</c> when it counts.</returns>
    private static string? Read(
        ReadOnlySpan<char> text, PemFields part, X509Certificate2Collection authorities, List<(string SerialNumber, string AuthorityKey)> revoked)
    {
        ReadOnlySpan<char> label = text[part.Label];
        if (label is not RevocationList.PemLabel)
        {
            return $"it is a {label}, not an {RevocationList.PemLabel}";
        }

        try
        {
            var list = SignedContent.Read(Convert.FromBase64String(text[part.Base64Data].ToString()));
            X509Certificate2? signer = authorities.FirstOrDefault(authority => list.IsSignedBy(authority.PublicKey));
            if (signer is null)
            {
                return "no trusted authority has signed it";
            }

            string key = Convert.ToHexString(signer.PublicKey.ExportSubjectPublicKeyInfo());
            revoked.AddRange(RevocationList.ReadSerialNumbers(list.Content).Select(serialNumber => (serialNumber, key)));
            return null;
        }
        catch (AsnContentException)
        {
            return "it is malformed";
        }
    }

    private IEnumerable<(string SerialNumber, string AuthorityKey)> Pairs() => _revoked.SelectMany(static r => r.Select(key => (r.Key, key)));
}
