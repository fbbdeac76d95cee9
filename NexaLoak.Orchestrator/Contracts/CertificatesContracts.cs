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

    [Description("The certificates of the VPN config and of this node's API, which the fleet does not order. Null for none.")]
    public IReadOnlyList<OtherCertificateResponse>? Others { get; init; }
}

internal sealed record CertificateResponse(IReadOnlyList<string> Names, DateTimeOffset ExpiresAt);

internal sealed record OtherCertificateResponse(
    [property: Description("Its DNS names and IP addresses.")] IReadOnlyList<string> Names,
    DateTimeOffset ExpiresAt,
    [property: Description("What depends on it, in English.")] string UsedBy,
    [property: Description("Whether the VPN config holds it, so that importCertificate can replace it.")] bool InConfig,
    bool SelfSigned,
    [property: Description("The file from which its renewals come, as SERVER:PATH. Null for none.")] string? Source
);

internal sealed record ImportCertificateRequest(
    [property: Description("The full chain in PEM.")] string Certificate,
    [property: Sensitive, Description("Its unencrypted key in PEM.")] string PrivateKey,
    [property: Description("The chain's path on this server, if it is imported after each renewal.")] string? File = null
);

internal sealed record ImportCertificateResponse(
    IReadOnlyList<string> Names,
    DateTimeOffset ExpiresAt,
    [property: Description("Whether the VPN config holds a certificate for these names. Without a file, an error if not.")] bool InUse,
    [property: Description("False if it already has this one, or one that expires later.")] bool Changed
);

[JsonSourceGenerationOptions(GenerationMode = JsonSourceGenerationMode.Metadata)]
[JsonSerializable(typeof(EmptyRequest))]
[JsonSerializable(typeof(IssueCertificateRequest))]
[JsonSerializable(typeof(DomainCertificateResponse))]
[JsonSerializable(typeof(ImportCertificateRequest))]
[JsonSerializable(typeof(ImportCertificateResponse))]
internal sealed partial class CertificatesJson : JsonSerializerContext;
