using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Certificates;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 routes for the certificate of the service's domain.</summary>
internal static class CertificatesV1
{
    public static V1Route[] Routes =>
        [
            new V1Route<EmptyRequest, DomainCertificateResponse>(CertificateOperations.Get, "GET /certificate", (result, _) =>
                Describe(result) + DescribeRenewal(result) + string.Concat((result.Others ?? []).Select(Describe))
            ),
            new V1Route<IssueCertificateRequest, DomainCertificateResponse>(CertificateOperations.Issue, "POST /certificate", (result, _) =>
                $"{Describe(result)} The fleet renews {Pronoun(result)} automatically."
                + (result.RenewalError is { } error ? $"\nWarning: {error}" : "")
            )
            {
                DryRunText = (result, _) => $"A certificate would be requested from {result.RenewedBy}. Nothing was changed.",
            },
            new V1Route<EmptyRequest, DomainCertificateResponse>(CertificateOperations.StopRenewal, "DELETE /certificate", (_, _) =>
                "Automatic renewal is off. The certificate stays in use: renew it manually with 'nexaloak secrets set domain-tls'."
            ),
        ];

    /// <summary>The certificate as text.</summary>
    public static string Describe(DomainCertificateResponse certificate) =>
        certificate.Certificates is [_, ..] all
            ? string.Join('\n', all.Select(Describe))
                + (certificate.RenewedBy is null ? "" : $"{(all.Count == 1 ? " It is" : "\nThey are")} renewed by {certificate.RenewedBy}.")
            : "The fleet has no certificate for its domain. Get one with 'nexaloak dns certificate enable --agree', "
                + "or set your own with 'nexaloak secrets set domain-tls'.";

    /// <summary>The lines about the next renewal, each with a leading line break.</summary>
    public static string DescribeRenewal(DomainCertificateResponse certificate) =>
        certificate switch
        {
            { RenewalError: { } error, FailingSince: { } since, RenewsAt: { } retry } =>
                $"\nRenewal has been failing since {Moment(since)}: {Words.Sentence(error)}\nNext attempt: {Moment(retry)}.",
            { RenewsAt: { } next } => $"\nNext renewal: {Moment(next)}.",
            { ExpiresAt: not null, RenewedBy: null } =>
                $"\nThe fleet does not renew {Pronoun(certificate)}. 'nexaloak dns certificate enable --agree' turns that on.",
            _ => "",
        };

    private static string Describe(CertificateResponse certificate) =>
        $"The certificate for {string.Join(" and ", certificate.Names)} is valid until {Moment(certificate.ExpiresAt)}.";

    private static string Describe(OtherCertificateResponse certificate) =>
        $"\nAnother certificate, for {Words.List([.. certificate.Names.DefaultIfEmpty("no name")])}, is valid until "
        + $"{Moment(certificate.ExpiresAt)}. It is used by {certificate.UsedBy}. "
        + (certificate.Source is { } file ? $"It follows the file {file}." : "Nothing renews it.");

    private static string Pronoun(DomainCertificateResponse certificate) => certificate.Certificates is { Count: > 1 } ? "them" : "it";

    private static string Moment(DateTimeOffset time) => Words.Moment(time.ToUnixTimeMilliseconds());
}
