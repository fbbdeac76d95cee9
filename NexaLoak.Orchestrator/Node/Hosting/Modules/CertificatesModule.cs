using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Certificates;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>The TLS certificate of the fleet's domain, and the expiry of all others.</summary>
internal sealed class CertificatesModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node)
    {
        node.OnVoters(services => services.AddCertificates(), StartOrder.Certificates);
        if (node.Configuration.ApiTls is { } tls)
        {
            var source = new ApiCertificateSource(tls, node.Configuration.Self.Name);
            node.OnVoters(services => services.AddSingleton<ICertificateSource>(source));
        }
    }

    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes) => routes.MapCertificates();
}
