using System.Security.Cryptography;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Secrets.Exposure;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Providers.Certificates;
using NexaLoak.Orchestrator.Providers.Dns;

namespace NexaLoak.Orchestrator.Features.Certificates;

/// <summary>Gets the certificate of the service's domain, and knows when another one is due.</summary>
internal sealed class CertificateService(
    ICertificateAuthority authority, ChallengeRecords records, IDnsZones zones, IFleetSecrets secrets, FleetState state,
    NodeDescription self, TimeProvider time)
{
    private const string Author = "the fleet";

    // A rollback leaves the old certificate due. Authorities issue only a few for the same names in a week.
    private static readonly TimeSpan DelayAfterRollback = TimeSpan.FromDays(1);

    /// <summary>Whom the fleet asks; <c>null</c> when the certificate is the operator's business, or this server can't read it.</summary>
    public CertificateAccount? Account => CertificateAccount.Parse(secrets.Read(SecretNames.Acme));

    private string MainName => state.View.Fleet.MainName(self.Domain);

    // Each name comes with a wildcard, which covers the names directly below it.
    private string[] Domains
    {
        get
        {
            List<string> domains = [MainName];
            foreach (string name in state.View.Fleet.Names.Served.Remove(state.View.Fleet.Names.Admin).OrderBy(name => name.Length))
            {
                if (!domains.Exists(domain => name == domain || IsBelow(name, domain)))
                {
                    domains.Add(name);
                }
            }

            return [.. domains];
        }
    }

    private bool WasJustRolledBack =>
        state.View.Fleet.VpnRollout.Rollback is { } rollback
        && rollback.Inputs.Contains(SecretNames.DomainTls)
        && (time.GetUtcNow() - Timestamp.Of(rollback.TimeUnixMs)).Duration() < DelayAfterRollback;

    private static string[] WithWildcards(IEnumerable<string> domains) => [.. domains.SelectMany(name => (string[])[name, $"*.{name}"])];

    private static bool IsBelow(string name, string domain) => name[(name.IndexOf('.', StringComparison.Ordinal) + 1)..] == domain;

    /// <summary>The certificate that was set last; <c>null</c> if there is none that this server can read.</summary>
    public IssuedCertificate? Current
    {
        get
        {
            FleetData fleet = state.View.Fleet;
            string name = RevisionSecrets.Latest(fleet, SecretNames.DomainTls);
            long stored = fleet.Secrets.Secrets.GetValueOrDefault(name)?.SetUnixMs ?? 0;
            return IssuedCertificate.Parse(secrets.Read(name)) is { } certificate
                ? certificate with { StoredAt = DateTimeOffset.FromUnixTimeMilliseconds(stored) }
                : null;
        }
    }

    /// <summary>Whether the fleet must get another certificate now.</summary>
    public bool IsDue(CertificateRenewal renewal) =>
        Account is not null
        && !WasJustRolledBack
        && (Leaks.IsExposed(state.View.Fleet, SecretNames.DomainTls)
            || Current is not { } certificate
            || !WithWildcards(Domains).All(certificate.Names.Contains)
            || certificate.RenewsAt(TimeOf(renewal.SuggestedUnixMs)) <= time.GetUtcNow());

    /// <summary>Has a certificate made from now on, and a first one at once.</summary>
    /// <exception cref="OperatorException">There is none.</exception>
    public async Task<DomainCertificateResponse> BeginAsync(Uri place, string email, string author, CancellationToken cancellationToken)
    {
        CertificateAccount account = Account is { } known && known.Authority == place && !Leaks.IsExposed(state.View.Fleet, SecretNames.Acme)
            ? known with { Email = email }
            : CertificateAccount.Create(place, email);
        if (!FleetRequests.IsDryRun)
        {
            await RenewAsync(account, cancellationToken).ConfigureAwait(false);
        }

        await secrets.SetAsync(SecretNames.Acme, account.ToString(), author, cancellationToken).ConfigureAwait(false);
        return Describe() with { RenewedBy = place.Host };
    }

    /// <summary>Forgets the ACME account. The certificate stays.</summary>
    public async Task<DomainCertificateResponse> StopRenewalAsync(string author, CancellationToken cancellationToken)
    {
        await secrets.SetAsync(SecretNames.Acme, "", author, cancellationToken).ConfigureAwait(false);
        return Describe() with { RenewedBy = null, RenewsAt = null, RenewalError = null, FailingSince = null };
    }

    /// <summary>Gets another certificate.</summary>
    /// <exception cref="OperatorException">There is none.</exception>
    public Task RenewAsync(CertificateAccount account, CancellationToken cancellationToken) =>
        IssueAsync(account, SecretNames.DomainTls, Domains, cancellationToken);

    /// <summary>Gets a certificate and stores it in a secret. Only that of the service's domain has wildcards.</summary>
    /// <exception cref="OperatorException">There is none.</exception>
    public async Task IssueAsync(CertificateAccount account, string secret, string[] domains, CancellationToken cancellationToken)
    {
        bool isForUsers = secret == SecretNames.DomainTls;

        // Issuing takes a while. A certificate that the operator sets meanwhile must stay.
        FleetData basis = state.View.Fleet;
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using var own = ECDsa.Create();
        own.ImportFromPem(account.Key);
        var proven = new HashSet<string>(StringComparer.Ordinal);
        try
        {
            string[] names = isForUsers ? WithWildcards(await ChooseDomainsAsync(cancellationToken).ConfigureAwait(false)) : domains;
            string chain = await authority.IssueAsync(
                new CertificateOrder(account.Authority, own, account.Email, names, key) { Replaces = isForUsers ? Current?.Id : null },
                async (name, texts) =>
                {
                    proven.Add(name);
                    await records.PublishAsync(name, texts, cancellationToken).ConfigureAwait(false);
                },
                cancellationToken).ConfigureAwait(false);
            string pem = $"{chain.Trim()}\n{key.ExportPkcs8PrivateKeyPem()}\n";
            await secrets.ReplaceAsync(basis, secret, pem, Author, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception error) when (error is CertificateAuthorityException or DnsException)
        {
            throw OperatorException.Unavailable($"Failed to get a certificate for {Words.List(domains)}: {error.Message}", error);
        }
        finally
        {
            foreach (string name in proven)
            {
                await records.RemoveAsync(name, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>The current certificate, and the progress of its renewal.</summary>
    public DomainCertificateResponse Describe()
    {
        FleetData fleet = state.View.Fleet;
        IssuedCertificate? certificate = Current;
        var response = new DomainCertificateResponse(certificate?.Names ?? [], certificate?.NotAfter, RenewedBy: null);
        if (Account is not { } account)
        {
            return response;
        }

        CertificateRenewal renewal = fleet.DomainHealth.Renewal.IfCurrent(fleet);
        return response with
        {
            RenewedBy = account.Authority.Host,
            RenewsAt = TimeOf(renewal.RetryUnixMs) ?? certificate?.RenewsAt(TimeOf(renewal.SuggestedUnixMs)),
            RenewalError = renewal.Error.NullIfEmpty(),
            FailingSince = TimeOf(renewal.FailingSinceUnixMs),
        };
    }

    // A lost zone fails the whole order, and raises an alert. Shortly before the expiry, the other names matter more.
    private async Task<IEnumerable<string>> ChooseDomainsAsync(CancellationToken cancellationToken)
    {
        string[] all = Domains;
        if (all.Length == 1 || Current is not { } current || time.GetUtcNow() < current.NotAfter - ((current.NotAfter - current.NotBefore) / 8))
        {
            return all;
        }

        List<string> usable = [];
        foreach (string domain in all)
        {
            if (await IsZoneActiveAsync(domain, cancellationToken).ConfigureAwait(false))
            {
                usable.Add(domain);
            }
        }

        return usable.Count > 0 ? usable : all;
    }

    private async Task<bool> IsZoneActiveAsync(string domain, CancellationToken cancellationToken)
    {
        try
        {
            return (await zones.ReadZoneAsync(domain, cancellationToken).ConfigureAwait(false)).Inactive is null;
        }
        catch (DnsException error) when (error.Failure is DnsFailure.NotFound or DnsFailure.Unauthorized)
        {
            return false;
        }
    }

    private static DateTimeOffset? TimeOf(long unixMs) => unixMs == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(unixMs);
}
