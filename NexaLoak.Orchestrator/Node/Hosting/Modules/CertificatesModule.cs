using NexaLoak.Orchestrator.Features.Certificates;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>The TLS certificate of the fleet's domain.</summary>
internal sealed class CertificatesModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node) => node.OnVoters(services => services.AddCertificates(), StartOrder.Certificates);

    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes) => routes.MapCertificates();
}
