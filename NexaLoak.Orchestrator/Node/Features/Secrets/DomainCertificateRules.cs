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

    /// <summary>Returns the PEM text if it holds a valid certificate for all the names, and its key.</summary>
    /// <exception cref="OperatorException">It does not.</exception>
    public static string Require(string pem, IReadOnlyList<string> names, DateTimeOffset now, string secret = SecretNames.DomainTls)
    {
        try
        {
            using var certificate = X509Certificate2.CreateFromPem(pem, pem);
            (DateTimeOffset from, DateTimeOffset until) = (certificate.NotBefore, certificate.NotAfter);
            string? fault =
                until <= now ? $"expired at {Words.Moment(until.ToUnixTimeMilliseconds())}"
                : from > now + Tolerance ? $"is not valid before {Words.Moment(from.ToUnixTimeMilliseconds())}"
                : names.All(name => !certificate.MatchesHostname(name)) ? "is for another name"
                : names.FirstOrDefault(name => !certificate.MatchesHostname(name)) is { } missing
                    ? $"does not cover {missing}, which users may hold until it is retired"
                : null;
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
}
