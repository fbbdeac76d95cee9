using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Health;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>The links for a user behind an allowlist, who can neither open the subscription URL nor rely on the fleet's name.</summary>
internal static class EntryLinks
{
    /// <summary>Each path that has its own SNI, at the address of each entry server that forwards its port.</summary>
    public static IEnumerable<ClientServer> Of(FleetData fleet, IEnumerable<ClientServer> links) =>
        from link in links
        where link is { Source.ServerName: not null, HasFixedHost: false, IsDatagram: false }
        from node in fleet.Nodes.Values
        where fleet.Server(node).Role == ServerRole.Entry && node.ServicePort == link.Port
        select link with
        {
            Host = node.Address,
            Title = $"{Locations.Of(node, isEntry: true)} {link.ServerName}",
        };
}
