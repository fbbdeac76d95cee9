using System.Security.Cryptography;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Providers.Certificates;
using NexaLoak.Orchestrator.Providers.Dns;

namespace NexaLoak.Orchestrator.Features.Certificates;

/// <summary>Orders one certificate with a new key, and answers the CA's DNS challenges.</summary>
internal sealed class CertificateIssuer(ICertificateAuthority authority, ChallengeRecords records, IDnsZones zones)
{
    /// <summary>Returns the certificate. It is not stored yet.</summary>
    /// <param name="account">The ACME account.</param>
    /// <param name="wanted">What to order.</param>
    /// <param name="replaces">The ID of the certificate that it renews, if any.</param>
    /// <param name="cancellationToken">Ends the order.</param>
    /// <exception cref="OperatorException">There is none.</exception>
    public async Task<IssuedCertificate> IssueAsync(
        CertificateAccount account,
        WantedCertificate wanted,
        string? replaces,
        CancellationToken cancellationToken
    )
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var own = ECDsa.Create();
        own.ImportFromPem(account.Key);
        var proven = new HashSet<string>(StringComparer.Ordinal);
        try
        {
            string[] names = wanted.IsAdmin ? [await ConcealAsync(wanted.Name, cancellationToken)] : wanted.NamesWithWildcards;
            string chain = await authority.IssueAsync(
                new CertificateOrder(account.Authority, own, account.Email, names, key) { Replaces = replaces },
                (name, texts) =>
                {
                    proven.Add(name);
                    return records.PublishAsync(name, texts, cancellationToken);
                },
                cancellationToken
            );
            return IssuedCertificate.Parse($"{chain.Trim()}\n{key.ExportPkcs8PrivateKeyPem()}\n") is { } issued && wanted.IsMetBy(issued)
                ? issued
                : throw new CertificateAuthorityException("The new certificate lacks a name, or has another. Check the CA's settings.");
        }
        catch (Exception error) when (error is CertificateAuthorityException or DnsException)
        {
            throw OperatorException.Unavailable($"Failed to get a certificate for {Words.List(wanted.Domains)}: {error.Message}", error);
        }
        finally
        {
            foreach (string name in proven)
            {
                await records.RemoveAsync(name, cancellationToken);
            }
        }
    }

    // Certificate Transparency logs publish what is ordered. No wildcard covers a zone's own name, which is public anyway.
    private async Task<string> ConcealAsync(string name, CancellationToken cancellationToken) =>
        (await zones.ReadZoneAsync(name, cancellationToken)).Name == name
            ? name
            : $"*{name[name.IndexOf('.', StringComparison.Ordinal)..]}";
}
