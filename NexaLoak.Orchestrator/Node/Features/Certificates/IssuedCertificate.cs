using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using NexaLoak.Orchestrator.Providers.Certificates;

namespace NexaLoak.Orchestrator.Features.Certificates;

/// <summary>The fields of a certificate that decide its renewal.</summary>
/// <param name="Id">Its <see cref="CertificateId"/>, if it has one.</param>
/// <param name="Names">Its DNS names.</param>
/// <param name="NotBefore">The start of its validity.</param>
/// <param name="NotAfter">The end of its validity.</param>
internal sealed record IssuedCertificate(string? Id, string[] Names, DateTimeOffset NotBefore, DateTimeOffset NotAfter)
{
    private static readonly TimeSpan MinAge = TimeSpan.FromHours(6);

    /// <summary>When the fleet stored it. A CA may date <see cref="NotBefore"/> much earlier.</summary>
    public DateTimeOffset StoredAt { get; init; }

    /// <summary>Its chain and private key.</summary>
    public string Pem { get; init; } = "";

    /// <summary>Its public key in hexadecimal.</summary>
    public string PublicKey { get; init; } = "";

    /// <summary>Reads the first certificate of a PEM text; <c>null</c> if there is none.</summary>
    public static IssuedCertificate? Parse(string? pem)
    {
        if (string.IsNullOrEmpty(pem))
        {
            return null;
        }

        try
        {
            using X509Certificate2 certificate = X509Certificate2.CreateFromPem(pem);
            return new IssuedCertificate(
                CertificateId.Of(certificate),
                DomainCertificates.NamesOf(certificate),
                certificate.NotBefore.ToUniversalTime(),
                certificate.NotAfter.ToUniversalTime()
            )
            {
                Pem = pem,
                PublicKey = certificate.GetPublicKeyString(),
            };
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    /// <summary>Whether it is valid for a name.</summary>
    public bool Covers(string name) => DomainCertificates.Matches(Names, name);

    /// <summary>A time in the CA's window. It is spread evenly across certificates, and every leader chooses the same one.</summary>
    public DateTimeOffset ChooseIn(RenewalWindow window)
    {
        byte[] hash = SHA256.HashData(Encoding.ASCII.GetBytes(Id ?? ""));
        return window.Start + ((window.End - window.Start) * (((hash[0] << 8) | hash[1]) / 65_536d));
    }

    /// <summary>When to renew it: at the time that the CA suggests, or else after two thirds of its lifetime.</summary>
    /// <remarks>
    /// A suggestion is bounded. Every renewal restarts the VPN services, so a CA must not cause one renewal after another. And a late
    /// renewal must leave time for retries before the expiry alert.
    /// </remarks>
    public DateTimeOffset RenewsAt(DateTimeOffset? suggested)
    {
        TimeSpan lifetime = NotAfter - NotBefore;
        DateTimeOffset earliest = (StoredAt > NotBefore ? StoredAt : NotBefore) + (lifetime / 3 < MinAge ? lifetime / 3 : MinAge);
        DateTimeOffset latest = NotAfter - (lifetime / 5);
        return suggested is not { } time ? NotAfter - (lifetime / 3)
            : time > latest || earliest > latest ? latest
            : time < earliest ? earliest
            : time;
    }
}
