using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;

namespace NexaLoak.Orchestrator.Features.Secrets;

/// <summary>Refuses a certificate that no client would accept, before any server gets it.</summary>
internal static class DomainCertificateRules
{
    // The issuer's clock may be slightly ahead.
    private static readonly TimeSpan Tolerance = TimeSpan.FromMinutes(1);

    /// <summary>Returns the PEM text if it holds only valid certificates with their keys, and they cover all the names.</summary>
    /// <param name="pem">A <see cref="CertificateBundle"/>.</param>
    /// <param name="names">The names.</param>
    /// <param name="now">The time.</param>
    /// <param name="secret">The secret that is being set.</param>
    /// <param name="allowsSeveral">Whether it may hold more than one certificate.</param>
    /// <exception cref="OperatorException">It does not.</exception>
    public static string Require(
        string pem,
        IReadOnlyList<string> names,
        DateTimeOffset now,
        string secret = SecretNames.DomainTls,
        bool allowsSeveral = false
    )
    {
        string[] entries = CertificateBundle.Split(pem);
        if (CertificateBundle.CountKeys(pem) > (allowsSeveral ? entries.Length : 1))
        {
            string remedy =
                allowsSeveral ? "Put each key directly after its own certificate chain."
                : secret == SecretNames.DomainTls ? "Set one certificate for all names, or first run 'nexaloak upgrade finish'."
                : "Set only one certificate.";
            throw OperatorException.Invalid($"The file has several private keys, so {secret} was not changed. {remedy}");
        }

        try
        {
            string? fault = entries.Select(entry => WhyInvalid(entry, now)).FirstOrDefault(reason => reason is not null)
                ?? (
                    names.All(name => !DomainCertificates.Covers(pem, name)) ? "is for another name"
                    : names.FirstOrDefault(name => !DomainCertificates.Covers(pem, name)) is { } missing
                        ? $"does not cover {missing}, which users may hold until it is retired"
                    : null
                );
            return fault is null
                ? pem
                : throw OperatorException.Invalid(
                    $"The certificate {fault}, so {secret} was not changed. " + $"Set one that is valid for {Words.List(names)} now."
                );
        }
        catch (Exception error) when (error is CryptographicException or ArgumentException or PlatformNotSupportedException)
        {
            throw OperatorException.Invalid(
                $"The secret {secret} must hold a certificate and its unencrypted private key, so it was not changed. "
                    + "Join both PEM files, the domain's certificate first: cat fullchain.pem privkey.pem"
            );
        }
    }

    private static string? WhyInvalid(string pem, DateTimeOffset now)
    {
        using var certificate = X509Certificate2.CreateFromPem(pem, pem);
        (DateTimeOffset from, DateTimeOffset until) = (certificate.NotBefore, certificate.NotAfter);
        return until <= now ? $"expired at {Words.Moment(until.ToUnixTimeMilliseconds())}"
            : from > now + Tolerance ? $"is not valid before {Words.Moment(from.ToUnixTimeMilliseconds())}"
            : null;
    }
}
