using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;

namespace NexaLoak.Orchestrator.Features.Vpn.Certificates;

/// <summary>The API that renews the certificates in the VPN config.</summary>
internal static class CertificateImport
{
    // The issuer's clock may be slightly ahead.
    private const long ToleranceMs = TimeSpan.MillisecondsPerMinute;

    // A followed file is offered again and again, and each failed rollout restarts an engine twice.
    private const long DelayAfterRollbackMs = 2 * TimeSpan.MillisecondsPerHour;

    public static readonly ApiOperation<ImportCertificateRequest, ImportCertificateResponse> Operation = new(
        new CertificatesJson(ContractJson.CreateOptions()),
        "importCertificate",
        "POST /certificate/import",
        Scopes.Admin,
        "Replace the older certificates for the same names in the VPN config, and roll that out.",
        RunAsync
    );

    private static async Task<ImportCertificateResponse> RunAsync(ImportCertificateRequest request, RequestContext context)
    {
        CertificateChain chain = Read(request);
        FleetData fleet = await context.Get<FleetUpdates>().ReadAsync(context.Cancellation);
        if (fleet.LatestDocument is not { Version: > 0 } latest)
        {
            throw new OperatorException(VpnOperations.NoDocument);
        }

        string source = request.File is { } file ? $"{context.Get<NodeDescription>().Name}:{file}" : "";
        (string config, int matches) = CertificateEditor.Renew(latest.Text, chain, request.PrivateKey, source);
        if (matches == 0 && request.File is null)
        {
            throw OperatorException.NotFound(
                $"The VPN config holds no {(chain.IsSelfSigned ? "self-signed" : "CA-issued")} certificate for only "
                    + $"{FleetRules.ToText(Words.List(chain.Names))}. 'nexaloak dns certificate' lists those that the fleet serves."
            );
        }

        var response = new ImportCertificateResponse(chain.Names, chain.NotAfter, InUse: matches > 0, Changed: config != latest.Text);
        if (response.Changed)
        {
            RequireValid(chain, context.NowUnixMs);
            RequireNoRecentRollback(request, fleet, context.NowUnixMs);
            await VpnOperations.SetAsync(new VpnTemplateRequest(config), context, latest.Version);
        }

        return response;
    }

    private static CertificateChain Read(ImportCertificateRequest request)
    {
        if (request.File is { } file && !(file.StartsWith('/') && FleetRules.IsText(file)))
        {
            throw OperatorException.Invalid($"file: give an absolute path of at most {FleetLimits.TextLength} characters.");
        }

        bool fits = Math.Max(request.Certificate.Length, request.PrivateKey.Length) <= CertificateChain.MaxBytes;
        return (fits ? CertificateChain.Parse(request.Certificate, request.PrivateKey) : null)
            ?? throw OperatorException.Invalid(
                "The certificate or its key is invalid, or they do not match. Give the full chain and its unencrypted key in PEM."
            );
    }

    private static void RequireValid(CertificateChain chain, long nowUnixMs)
    {
        (long from, long until) = (chain.NotBefore.ToUnixTimeMilliseconds(), chain.NotAfter.ToUnixTimeMilliseconds());
        if (until <= nowUnixMs || from > nowUnixMs + ToleranceMs)
        {
            throw OperatorException.Invalid(
                until <= nowUnixMs
                    ? $"The certificate expired {Words.Moment(until)}. Renew it first."
                    : $"The certificate is not valid before {Words.Moment(from)}. Check the clock."
            );
        }
    }

    private static void RequireNoRecentRollback(ImportCertificateRequest request, FleetData fleet, long nowUnixMs)
    {
        if (
            request.File is not null
            && fleet.VpnRollout.Rollback is { } rollback
            && rollback.Inputs.Contains(VpnRevisions.ConfigInput)
            && rollback.TimeUnixMs + DelayAfterRollbackMs is var retry
            && nowUnixMs < retry
        )
        {
            throw new OperatorException(
                $"The last change of the VPN config was rolled back, so a followed file waits until {Words.Moment(retry)}. "
                    + "To try now, run 'nexaloak dns certificate import' without --followed."
            );
        }
    }
}
