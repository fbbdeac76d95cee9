using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Secrets.Exposure;
using NexaLoak.Orchestrator.Protos;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Certificates;

/// <summary>While this node leads, renews the certificate of the service's domain in time.</summary>
/// <remarks>The renewal time and failures are replicated, so that every voter shows them and a new leader keeps the backoff.</remarks>
internal sealed partial class CertificateController(
    IRaft raft,
    FleetState state,
    FleetProposer proposer,
    IFleetSecrets secrets,
    CertificateService certificates,
    RenewalAdvisor advisor,
    TimeProvider time,
    ILogger<CertificateController> logger
) : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan DelayWhileDegraded = TimeSpan.FromMinutes(15);

    // Holds the record until the fleet has activated the command that replicates it.
    private CertificateRenewal _local = CertificateRenewal.None;

    /// <inheritdoc/>
    protected override Trigger Trigger => Trigger.OnChange(state, fleet => fleet.Names.Served, Interval);

    private bool IsReplicated => CommandKinds.IsAgreed(state.View.Fleet, Command.KindOneofCase.ReportDomainHealth);

    private CertificateRenewal Recorded => IsReplicated ? state.View.Fleet.DomainHealth.Renewal : _local;

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        if (Health.DegradedSince is not null && certificates.IsDue(Recorded.IfCurrent(state.View.Fleet)))
        {
            // The usual backoff is too short for a certificate authority's rate limits.
            await Task.Delay(DelayWhileDegraded, Time, lost).ConfigureAwait(false);
        }

        FleetData fleet = state.View.Fleet;
        if (certificates.Account is not { } account)
        {
            return;
        }

        CertificateRenewal renewal = Recorded.IfCurrent(fleet) with { Stamp = CertificateRenewal.StampOf(fleet) };
        if (await advisor.SuggestAsync(account.Authority, certificates.Current, lost).ConfigureAwait(false) is { } suggested)
        {
            renewal = renewal with { SuggestedUnixMs = Math.Max(1, suggested.ToUnixTimeMilliseconds()) };
        }

        if (renewal.Stamp != CertificateRenewal.StampOf(state.View.Fleet))
        {
            // The operator has changed a secret meanwhile. The next pass starts from the new one.
            return;
        }

        if (!certificates.IsDue(renewal))
        {
            renewal = new CertificateRenewal { Stamp = renewal.Stamp, SuggestedUnixMs = renewal.SuggestedUnixMs };
        }
        else if (!RenewalBackoff.IsWaiting(renewal, proposer.NowUnixMs))
        {
            renewal = await RenewAsync(fleet, account, renewal, lost).ConfigureAwait(false);
        }

        await RecordAsync(renewal, term, lost).ConfigureAwait(false);
    }

    private async Task<CertificateRenewal> RenewAsync(
        FleetData fleet,
        CertificateAccount account,
        CertificateRenewal before,
        CancellationToken lost
    )
    {
        string? oldId = certificates.Current?.Id;
        OperatorException? failure = null;
        try
        {
            if (Leaks.IsExposed(fleet, SecretNames.Acme))
            {
                account = CertificateAccount.Create(account.Authority, account.Email);
                await secrets.ReplaceAsync(fleet, SecretNames.Acme, account.ToString(), "the fleet", lost).ConfigureAwait(false);
            }

            await certificates.RenewAsync(account, lost).ConfigureAwait(false);
            LogRenewed(certificates.Current?.NotAfter);
        }
        catch (OperatorException error)
        {
            failure = error;
        }

        CertificateRenewal after = before with
        {
            Stamp = CertificateRenewal.StampOf(state.View.Fleet),
            SuggestedUnixMs = certificates.Current?.Id == oldId ? before.SuggestedUnixMs : 0,
        };
        if (!certificates.IsDue(after))
        {
            if (failure is not null)
            {
                LogObsolete(failure.Message);
            }

            return CertificateRenewal.None;
        }

        // Without a backoff, such a certificate would be renewed every minute.
        failure ??= new OperatorException(
            "The new certificate is already due for renewal: it lacks a name, or expires too soon. Check the CA's settings and the clock."
        );
        after = RenewalBackoff.AfterFailure(after, failure, proposer.NowUnixMs);
        LogFailed(failure.Message, DateTimeOffset.FromUnixTimeMilliseconds(after.RetryUnixMs));
        return after;
    }

    private async Task RecordAsync(CertificateRenewal renewal, ulong term, CancellationToken lost)
    {
        _local = renewal is { SuggestedUnixMs: 0, Failures: 0 } ? CertificateRenewal.None : renewal;
        if (_local != Recorded)
        {
            var report = new ReportDomainHealth { Renewal = _local.ToRecord() };
            await proposer.ProposeAsync(new Command { ReportDomainHealth = report }, term, lost).ConfigureAwait(false);
        }
    }

    [LoggerMessage(LogLevel.Information, "The certificate was renewed, and expires at {ExpiresAt:u}.")]
    private partial void LogRenewed(DateTimeOffset? expiresAt);

    [LoggerMessage(LogLevel.Warning, "A renewal failed, but is no longer needed: {Reason}")]
    private partial void LogObsolete(string reason);

    [LoggerMessage(LogLevel.Error, "{Reason} Retrying at {RetryAt:u}.")]
    private partial void LogFailed(string reason, DateTimeOffset retryAt);
}
