using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Fleet.Secrets.Exposure;
using Raft.Core.Node;

namespace NexaLoak.Orchestrator.Features.Certificates;

/// <summary>Gets and renews the certificate of the admin name. A failure degrades the controller, which the status shows.</summary>
internal sealed class AdminCertificateController(
    IRaft raft,
    FleetState state,
    IFleetSecrets secrets,
    CertificateService certificates,
    TimeProvider time,
    ILogger<AdminCertificateController> logger
) : LeaderController(raft, time, logger)
{
    private static readonly TimeSpan OwnCertificateWarning = TimeSpan.FromDays(7);

    private CertificateRenewal _failures = CertificateRenewal.None;

    /// <inheritdoc/>
    protected override Trigger Trigger =>
        Trigger.OnChange(state, fleet => fleet.Names, TimeSpan.FromMinutes(1)).When(state, fleet => fleet.Names.Admin.Length > 0);

    /// <inheritdoc/>
    protected override async Task ReconcileAsync(ulong term, CancellationToken lost)
    {
        (FleetData fleet, DateTimeOffset now) = (state.View.Fleet, Time.GetUtcNow());
        string pem = secrets.Read(SecretNames.AdminTls) ?? "";
        IssuedCertificate? current = DomainCertificates.Covers(pem, fleet.Names.Admin) ? IssuedCertificate.Parse(pem) : null;
        if (certificates.Account is not { } account)
        {
            if (current is null || current.NotAfter - now < OwnCertificateWarning)
            {
                throw new OperatorException(
                    $"The certificate for {fleet.Names.Admin} is missing or expires soon. Run 'nexaloak certificate get --agree', "
                        + $"or set your own with 'nexaloak secrets set {SecretNames.AdminTls} --file FILE'."
                );
            }

            return;
        }

        // After a seizure, the other controller replaces the account first.
        bool isDue = current is null || current.RenewsAt(null) <= now || Leaks.IsExposed(fleet, SecretNames.AdminTls);
        if (isDue && !Leaks.IsExposed(fleet, SecretNames.Acme))
        {
            await OrderAsync(fleet, account, lost);
        }
    }

    private async Task OrderAsync(FleetData fleet, CertificateAccount account, CancellationToken lost)
    {
        _failures = _failures.IfCurrent(fleet) with { Stamp = CertificateRenewal.StampOf(fleet) };
        if (RenewalBackoff.IsWaiting(_failures, Time.GetUtcNow().ToUnixTimeMilliseconds()))
        {
            throw new OperatorException(_failures.Error);
        }

        try
        {
            await certificates.IssueAsync(account, SecretNames.AdminTls, [fleet.Names.Admin], lost);
            _failures = CertificateRenewal.None;
        }
        catch (OperatorException error)
        {
            _failures = RenewalBackoff.AfterFailure(_failures, error, Time.GetUtcNow().ToUnixTimeMilliseconds());
            throw;
        }
    }
}
