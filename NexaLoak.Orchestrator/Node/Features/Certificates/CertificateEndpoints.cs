using NexaLoak.Orchestrator.Api.Access;
using NexaLoak.Orchestrator.Fleet.Access;
using NexaLoak.Orchestrator.Fleet.Secrets;
using NexaLoak.Orchestrator.Providers.Certificates;

namespace NexaLoak.Orchestrator.Features.Certificates;

/// <summary>The certificate of the service's domain, on a server that votes.</summary>
internal static class CertificateEndpoints
{
    /// <summary>Registers the feature.</summary>
    public static IServiceCollection AddCertificates(this IServiceCollection services) =>
        services.AddCertificateAuthorities().AddSingleton<CertificateOffice>().AddController<CertificateController>();

    /// <summary>Adds the routes.</summary>
    public static void MapCertificates(this IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapCommands(Scopes.Admin);
        group.MapGet("/certificate", (CertificateOffice office) => office.Describe()).WithSummary("Says how the certificate of the service's domain is.");
        group.MapPost("/certificate", (CertificateOffice office, string authority, string? email, Principal visitor, CancellationToken cancellation) =>
            Uri.TryCreate(authority, UriKind.Absolute, out Uri? place) && place.Scheme == Uri.UriSchemeHttps
                ? office.BeginAsync(place, email ?? "", visitor.Name, cancellation)
                : throw new OperatorException("The authority's directory has to be an https:// address.")).WithSummary("Gets a certificate, and renews it from now on.");
        group.MapDelete("/certificate", async (IFleetSecrets secrets, Principal visitor, CancellationToken cancellation) =>
        {
            await secrets.SetAsync(SecretNames.Acme, "", visitor.Name, cancellation);
            return "The certificate stays, and is yours to renew: 'nexaloak secrets set domain-tls'.";
        }).WithSummary("Renews it no more.");
    }
}
