using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Secrets.Exposure;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Certificates;

/// <summary>While this node leads, gets and renews the certificate of each name. A name that fails delays no other.</summary>
/// <remarks>Renewal times and failures are replicated, so that every voter shows them and a new leader keeps the backoff.</remarks>
internal sealed partial class CertificateController(
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    IFleetSecrets secrets,
    CertificateService certificates,
    CertificateStore store,
    RenewalAdvisor advisor,
    TimeProvider time,
    ILogger<CertificateController> logger
) : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan DelayAfterLostOutcome = TimeSpan.FromMinutes(15);
    private static readonly TimeSpan OwnCertificateWarning = TimeSpan.FromDays(7);

    // Holds the records that the fleet cannot replicate until its upgrade is finished.
    private Dictionary<string, CertificateRenewal> _local = [];
    private bool _hasUnrecordedOrders;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.OnChange(state, fleet => fleet.Names, Interval);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        if (_hasUnrecordedOrders && Health.DegradedSince is not null)
        {
            // The usual backoff is too short for a certificate authority's rate limits.
            await Task.Delay(DelayAfterLostOutcome, Time, lost);
        }

        _hasUnrecordedOrders = false;
        if (certificates.Account is not { } account)
        {
            RequireOwnAdminCertificate();
            return;
        }

        FleetData fleet = state.View.Fleet;
        WantedCertificate[] wanted = certificates.Wanted;
        Dictionary<string, CertificateRenewal> renewals = await ReadRenewalsAsync(fleet, account, wanted, lost);
        if (CertificateRenewal.StampOf(fleet) != CertificateRenewal.StampOf(state.View.Fleet))
        {
            // The operator has changed a secret meanwhile. The next pass starts from the new one.
            return;
        }

        if (wanted.Any(one => IsReady(one, renewals)))
        {
            _hasUnrecordedOrders = true;
            await RenewAsync(fleet, account, wanted, renewals, lost);
        }
        else
        {
            await certificates.PruneAsync(lost);
        }

        await RecordAsync(wanted, renewals, term, lost);
        _hasUnrecordedOrders = false;
        if (!DomainHealth.HasSeparateCertificates(fleet) && _local.GetValueOrDefault(fleet.Names.Admin) is { Error: [_, ..] error })
        {
            // The state has no record for the admin name yet, so the failure shows as that of this controller.
            throw new OperatorException(error);
        }
    }

    private static bool ReplicatesShared(FleetData fleet) => CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ReportDomainHealth);

    private void RequireOwnAdminCertificate()
    {
        if (
            Array.Find(certificates.Wanted, one => one.IsAdmin) is { } admin
            && !(store.Find(admin)?.NotAfter - Time.GetUtcNow() >= OwnCertificateWarning)
        )
        {
            throw new OperatorException(
                $"The certificate for {admin.Name} is missing or expires soon. Run 'nexaloak dns certificate enable --agree', "
                    + $"or set your own with 'nexaloak secrets set {SecretNames.AdminTls} --file FILE'."
            );
        }
    }

    private async Task<Dictionary<string, CertificateRenewal>> ReadRenewalsAsync(
        FleetData fleet,
        CertificateAccount account,
        WantedCertificate[] wanted,
        CancellationToken lost
    )
    {
        Dictionary<string, CertificateRenewal> renewals = [];
        foreach (WantedCertificate one in wanted)
        {
            CertificateRenewal renewal = (
                DomainHealth.HasSeparateCertificates(fleet) ? fleet.DomainHealth.RenewalOf(one.Name)
                : one.IsShared && ReplicatesShared(fleet) ? fleet.DomainHealth.Renewal
                : _local.GetValueOrDefault(one.Name, CertificateRenewal.None)
            ).IfCurrent(fleet);
            if (await advisor.SuggestAsync(account.Authority, store.Find(one), lost) is { } suggested)
            {
                renewal = renewal with { SuggestedUnixMs = Math.Max(1, suggested.ToUnixTimeMilliseconds()) };
            }

            renewals[one.Name] = certificates.IsDue(one, renewal) ? renewal : new() { SuggestedUnixMs = renewal.SuggestedUnixMs };
        }

        return renewals;
    }

    private bool IsReady(WantedCertificate wanted, Dictionary<string, CertificateRenewal> renewals) =>
        renewals.TryGetValue(wanted.Name, out CertificateRenewal? renewal)
        && certificates.IsDue(wanted, renewal)
        && !RenewalBackoff.IsWaiting(renewal, proposer.NowUnixMs);

    private async Task RenewAsync(
        FleetData fleet,
        CertificateAccount account,
        WantedCertificate[] wanted,
        Dictionary<string, CertificateRenewal> renewals,
        CancellationToken lost
    )
    {
        string?[] oldKeys = [.. wanted.Select(one => store.Find(one)?.PublicKey)];
        Dictionary<string, OperatorException?> outcomes;
        try
        {
            if (Leaks.IsExposed(fleet, SecretNames.Acme))
            {
                account = CertificateAccount.Create(account.Authority, account.Email);
                await secrets.ReplaceAsync(fleet, SecretNames.Acme, account.ToString(), "the fleet", lost);
            }

            outcomes = await certificates.RenewAsync(account, one => IsReady(one, renewals), lost);
        }
        catch (OperatorException error)
        {
            outcomes = wanted.Where(one => IsReady(one, renewals)).ToDictionary(one => one.Name, OperatorException? (_) => error);
        }

        foreach ((WantedCertificate one, string? oldKey) in wanted.Zip(oldKeys))
        {
            if (store.Find(one)?.PublicKey != oldKey)
            {
                renewals[one.Name] = renewals[one.Name] with { SuggestedUnixMs = 0 };
            }

            if (outcomes.TryGetValue(one.Name, out OperatorException? failure))
            {
                renewals[one.Name] = AfterOrder(one, renewals[one.Name], failure);
            }
        }
    }

    private CertificateRenewal AfterOrder(WantedCertificate wanted, CertificateRenewal before, OperatorException? failure)
    {
        if (!certificates.IsDue(wanted, before))
        {
            if (failure is null)
            {
                LogRenewed(wanted.Name, store.Find(wanted)?.NotAfter);
            }
            else
            {
                LogObsolete(failure.Message);
            }

            return CertificateRenewal.None;
        }

        // Without a backoff, such a certificate would be renewed every minute.
        failure ??= new OperatorException(
            $"The new certificate for {wanted.Name} is already due for renewal. Check the CA's settings and the clock."
        );
        CertificateRenewal after = RenewalBackoff.AfterFailure(before, failure, proposer.NowUnixMs);
        LogFailed(failure.Message, DateTimeOffset.FromUnixTimeMilliseconds(after.RetryUnixMs));
        return after;
    }

    // The new stamp keeps one name's backoff when the certificate of another has changed the secret.
    private async Task RecordAsync(
        WantedCertificate[] wanted,
        Dictionary<string, CertificateRenewal> renewals,
        ulong term,
        CancellationToken lost
    )
    {
        FleetData fleet = state.View.Fleet;
        _local = renewals
            .Where(one => one.Value is not { SuggestedUnixMs: 0, Failures: 0 })
            .ToDictionary(one => one.Key, one => one.Value with { Stamp = CertificateRenewal.StampOf(fleet) });
        DomainHealth health = fleet.DomainHealth;
        if (!wanted[0].IsShared)
        {
            if (health.Renewal != CertificateRenewal.None || !health.Renewals.ToHashSet().SetEquals(_local))
            {
                var report = new ReportRenewals { Renewals = { DomainHealth.ToRecords(_local) } };
                await proposer.ProposeAsync(new Command { ReportRenewals = report }, term, lost);
            }
        }
        else if (
            _local.GetValueOrDefault(wanted[0].Name, CertificateRenewal.None) is var shared
            && ReplicatesShared(fleet)
            && shared != health.Renewal
        )
        {
            await proposer.ProposeAsync(new Command { ReportDomainHealth = new() { Renewal = shared.ToRecord() } }, term, lost);
        }
    }

    [LoggerMessage(LogLevel.Information, "The certificate for {Name} was renewed, and expires at {ExpiresAt:u}.")]
    private partial void LogRenewed(string name, DateTimeOffset? expiresAt);

    [LoggerMessage(LogLevel.Warning, "A renewal failed, but is no longer needed: {Reason}")]
    private partial void LogObsolete(string reason);

    [LoggerMessage(LogLevel.Error, "{Reason} Retrying at {RetryAt:u}.")]
    private partial void LogFailed(string reason, DateTimeOffset retryAt);
}
