using System.ComponentModel;
using System.Text.Json.Serialization;

namespace NexaLoak.Orchestrator.Contracts;

internal sealed record IssueCertificateRequest(
    [property: Description("The https URL of the CA's ACME directory. The request accepts the CA's terms of service.")] string Authority,
    [property: Description("The contact address of the ACME account.")] string? Email = null
);

internal sealed record DomainCertificateResponse(
    IReadOnlyList<string> Names,
    [property: Description("The earliest expiry. Null while the fleet has no certificate.")] DateTimeOffset? ExpiresAt,
    [property: Description("The host name of the CA. Null if the fleet does not renew the certificate.")] string? RenewedBy,
    [property: Description("The time of the next renewal or retry. Null without automatic renewal.")] DateTimeOffset? RenewsAt = null,
    [property: Description("Why the last automatic renewal failed. Null if it did not.")] string? RenewalError = null,
    [property: Description("The time of the first of the consecutive failures.")] DateTimeOffset? FailingSince = null
)
{
    [Description("Each certificate. A server chooses one by the name that the client sends.")]
    public IReadOnlyList<CertificateResponse>? Certificates { get; init; }
}

internal sealed record CertificateResponse(IReadOnlyList<string> Names, DateTimeOffset ExpiresAt);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(EmptyRequest))]
[JsonSerializable(typeof(IssueCertificateRequest))]
[JsonSerializable(typeof(DomainCertificateResponse))]
internal sealed partial class CertificatesJson : JsonSerializerContext;
