using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Providers.Certificates;

namespace NexaLoak.Orchestrator.Features.Certificates;

/// <summary>The API for the certificate of the service's domain.</summary>
internal static class CertificateOperations
{
    private static readonly CertificatesJson Json = new(ContractJson.CreateOptions());

    public static readonly ApiOperation<EmptyRequest, DomainCertificateResponse> Get = new(
        Json,
        "getCertificate",
        "GET /certificate",
        Scopes.Read,
        "Show the certificate of the service's domain, and all others that the fleet serves.",
        (_, context) =>
            context.Get<CertificateService>().Describe() with
            {
                Others = context.Get<CertificateInventory>().DescribeOthers(context.Fleet) is [_, ..] others ? others : null,
            }
    );

    public static readonly ApiOperation<IssueCertificateRequest, DomainCertificateResponse> Issue = new(
        Json,
        "issueCertificate",
        "POST /certificate/issue",
        Scopes.Admin,
        "Get a certificate by ACME, and renew it from now on. A dry run does not contact the CA.",
        (request, context) =>
            context
                .Get<CertificateService>()
                .BeginAsync(ParseAuthority(request.Authority), request.Email ?? "", context.Caller.Name, context.Cancellation)
    )
    {
        IsResumable = true,
    };

    public static readonly ApiOperation<EmptyRequest, DomainCertificateResponse> StopRenewal = new(
        Json,
        "stopCertificateRenewal",
        "DELETE /certificate/renewal",
        Scopes.Admin,
        "Stop renewing the certificate. It stays in use.",
        (_, context) => context.Get<CertificateService>().StopRenewalAsync(context.Caller.Name, context.Cancellation)
    );

    /// <summary>Registers the feature.</summary>
    public static IServiceCollection AddCertificates(this IServiceCollection services) =>
        services
            .AddCertificateAuthorities()
            .AddSingleton<ChallengeRecords>()
            .AddSingleton<RenewalAdvisor>()
            .AddSingleton<CertificateIssuer>()
            .AddSingleton<CertificateStore>()
            .AddSingleton<CertificateService>()
            .AddSingleton<CertificateInventory>()
            .AddSingleton<IStatusSource>(all => all.GetRequiredService<CertificateInventory>())
            .AddController<CertificateController>();

    /// <summary>Adds the routes.</summary>
    public static void MapCertificates(this IEndpointRouteBuilder routes) => routes.MapOperations(Get, Issue, StopRenewal);

    private static Uri ParseAuthority(string url) =>
        Uri.TryCreate(url, UriKind.Absolute, out Uri? uri) && uri.Scheme == Uri.UriSchemeHttps
            ? uri
            : throw OperatorException.Invalid("The CA's ACME directory must be an https:// URL.");
}
