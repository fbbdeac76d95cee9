using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Secrets.Exposure;

namespace NexaLoak.Orchestrator.Features.Certificates;

/// <summary>Gets the certificates of the fleet's names, and knows when another one is due.</summary>
internal sealed class CertificateService(
    CertificateIssuer issuer,
    CertificateStore store,
    IFleetSecrets secrets,
    FleetState state,
    NodeDescription self,
    TimeProvider time
) : IDisposable
{
    // A rollback leaves the old certificate due. Authorities issue only a few for the same names in a week.
    private static readonly TimeSpan DelayAfterRollback = TimeSpan.FromDays(1);

    // Two orders for one name would overwrite each other's challenge records.
    private readonly SemaphoreSlim _ordering = new(1);

    /// <summary>Whom the fleet asks; <c>null</c> when the certificate is the operator's business, or this server can't read it.</summary>
    public CertificateAccount? Account => CertificateAccount.Parse(secrets.Read(SecretNames.Acme));

    /// <summary>The certificates that the fleet should have, that of the main name first.</summary>
    public WantedCertificate[] Wanted => CertificatePlanner.Plan(state.View.Fleet, self.Domain);

    private bool WasJustRolledBack(string secret) =>
        state.View.Fleet.VpnRollout.Rollback is { } rollback
        && rollback.Inputs.Contains(secret)
        && (time.GetUtcNow() - Timestamp.Of(rollback.TimeUnixMs)).Duration() < DelayAfterRollback;

    /// <summary>Whether the fleet must get another certificate now.</summary>
    public bool IsDue(WantedCertificate wanted, CertificateRenewal renewal) =>
        Account is not null
        && !WasJustRolledBack(wanted.Secret)
        && (
            store.Find(wanted) is not { } certificate
            || store.IsExposed(wanted.Secret, certificate)
            || certificate.RenewsAt(TimeOf(renewal.SuggestedUnixMs)) <= time.GetUtcNow()
        );

    /// <summary>Turns renewal on, and gets new certificates for the users' names at once. The response names those that failed.</summary>
    /// <exception cref="OperatorException">All have failed.</exception>
    public async Task<DomainCertificateResponse> BeginAsync(Uri place, string email, string author, CancellationToken cancellationToken)
    {
        CertificateAccount account =
            Account is { } known && known.Authority == place && !Leaks.IsExposed(state.View.Fleet, SecretNames.Acme)
                ? known with
                {
                    Email = email,
                }
                : CertificateAccount.Create(place, email);
        Dictionary<string, OperatorException?> outcomes = FleetRequests.IsDryRun
            ? []
            : await RenewAsync(account, wanted => !wanted.IsAdmin, cancellationToken);
        OperatorException[] failures = [.. outcomes.Values.OfType<OperatorException>()];
        if (failures.Length > 0 && failures.Length == outcomes.Count)
        {
            throw failures[0];
        }

        await secrets.SetAsync(SecretNames.Acme, account.ToString(), author, cancellationToken).ConfigureAwait(false);
        string errors = string.Join(' ', failures.Select(failure => Words.Sentence(failure.Message)));
        return Describe() with { RenewedBy = place.Host, RenewalError = errors.NullIfEmpty() };
    }

    /// <summary>Forgets the ACME account. The certificates stay.</summary>
    public async Task<DomainCertificateResponse> StopRenewalAsync(string author, CancellationToken cancellationToken)
    {
        await secrets.SetAsync(SecretNames.Acme, "", author, cancellationToken).ConfigureAwait(false);
        return Describe() with { RenewedBy = null, RenewsAt = null, RenewalError = null, FailingSince = null };
    }

    /// <summary>Orders the chosen certificates, and stores them together, because each change restarts the engines.</summary>
    /// <returns>For the name of each one that was tried, its failure or <c>null</c>.</returns>
    public async Task<Dictionary<string, OperatorException?>> RenewAsync(
        CertificateAccount account,
        Func<WantedCertificate, bool> isChosen,
        CancellationToken cancellationToken
    )
    {
        await _ordering.WaitAsync(cancellationToken);
        try
        {
            Dictionary<string, OperatorException?> outcomes = [];
            foreach (IGrouping<string, WantedCertificate> secret in Wanted.GroupBy(wanted => wanted.Secret))
            {
                await RenewSecretAsync(account, secret, isChosen, outcomes, cancellationToken);
            }

            return outcomes;
        }
        finally
        {
            _ordering.Release();
        }
    }

    /// <summary>Removes the certificates that no name needs any more.</summary>
    /// <exception cref="OperatorException">The fleet does not take the change.</exception>
    public Task PruneAsync(CancellationToken cancellationToken) =>
        WasJustRolledBack(SecretNames.DomainTls) ? Task.CompletedTask : store.PruneAsync(cancellationToken);

    /// <summary>The certificates of the users' names, and the progress of their renewal.</summary>
    public DomainCertificateResponse Describe()
    {
        FleetData fleet = state.View.Fleet;
        IssuedCertificate[] all = store.Read(SecretNames.DomainTls);
        var response = new DomainCertificateResponse(
            [.. all.SelectMany(one => one.Names).Distinct()],
            all.Min(one => (DateTimeOffset?)one.NotAfter),
            RenewedBy: null
        )
        {
            Certificates = [.. all.Select(one => new CertificateResponse(one.Names, one.NotAfter))],
        };
        if (Account is not { } account)
        {
            return response;
        }

        CertificateRenewal failure = DomainHealth.FailedRenewals(fleet);
        return response with
        {
            RenewedBy = account.Authority.Host,
            RenewsAt = TimeOf(failure.RetryUnixMs) ?? Wanted.Where(wanted => !wanted.IsAdmin).Min(RenewsAt),
            RenewalError = failure.Error.NullIfEmpty(),
            FailingSince = TimeOf(failure.FailingSinceUnixMs),
        };

        DateTimeOffset? RenewsAt(WantedCertificate wanted)
        {
            CertificateRenewal renewal = wanted.IsShared ? fleet.DomainHealth.Renewal : fleet.DomainHealth.RenewalOf(wanted.Name);
            return store.Find(wanted)?.RenewsAt(TimeOf(renewal.IfCurrent(fleet).SuggestedUnixMs));
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _ordering.Dispose();

    private async Task RenewSecretAsync(
        CertificateAccount account,
        IGrouping<string, WantedCertificate> secret,
        Func<WantedCertificate, bool> isChosen,
        Dictionary<string, OperatorException?> outcomes,
        CancellationToken cancellationToken
    )
    {
        // Issuing takes a while. A certificate that the operator sets meanwhile must stay.
        FleetData basis = state.View.Fleet;
        Dictionary<string, IssuedCertificate> issued = [];
        foreach (WantedCertificate wanted in secret)
        {
            try
            {
                if (isChosen(wanted))
                {
                    store.RequireRoom(wanted, issued.Values);
                    issued[wanted.Name] = await issuer.IssueAsync(account, wanted, store.Find(wanted)?.Id, cancellationToken);
                    outcomes[wanted.Name] = null;
                }
            }
            catch (OperatorException error)
            {
                outcomes[wanted.Name] = error;
            }

            // Without a certificate for the main name, that of a standby name would answer every client.
            if (issued.Count == 0 && store.Read(secret.Key).Length == 0)
            {
                break;
            }
        }

        try
        {
            if (issued.Count > 0)
            {
                await store.AddAsync(basis, secret.Key, [.. issued.Values], cancellationToken);
            }
        }
        catch (OperatorException error)
        {
            issued.Keys.ToList().ForEach(name => outcomes[name] = error);
        }
    }

    private static DateTimeOffset? TimeOf(long unixMs) => unixMs == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(unixMs);
}
