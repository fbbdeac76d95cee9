using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Providers.Dns.Cloudflare;

namespace NexaLoak.Orchestrator.Hosting.Modules;

/// <summary>The DNS records of the fleet's domain.</summary>
internal sealed class DnsModule : IFeatureModule
{
    /// <inheritdoc/>
    public void AddServices(NodeBuilder node)
    {
        NodeConfiguration configuration = node.Configuration;
        node.OnVoters(
            services => services.AddCloudflare(configuration.Dns).AddDomain(configuration.Cluster, configuration.Dns.MostServers),
            StartOrder.Dns
        );
    }

    /// <inheritdoc/>
    public void MapVoterRoutes(IEndpointRouteBuilder routes) => routes.MapDomain();

    /// <inheritdoc/>
    public NodeStatus AddStatus(NodeStatus status, FleetData fleet, NodeView own) =>
        status with
        {
            Names = new NamesStatus(
                [.. fleet.Names.Served],
                [.. fleet.Names.Found.Select(found => new FoundStatus(found.Name, found.Address, found.IsWanted))]
            )
            {
                Primary = fleet.Names.Primary.NullIfEmpty(),
                Pending = NameFindings.Pending(fleet),
                ZoneError = fleet.DomainHealth.InactiveZone?.Describe(),
            },
        };
}
