using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Xray.Links;

/// <summary>The links by address that a fleet with entry servers needs, because its name may lead to either kind of server.</summary>
internal static class EntryLinks
{
    /// <summary>Those to add to the links of the user with a number.</summary>
    public static IEnumerable<ClientServer> Of(FleetData fleet, ClientServer[] links, ulong user) =>
        fleet.Nodes.Values.Any(node => fleet.Server(node).Role == ServerRole.Entry)
            ? [.. PastEntryServers(fleet, links, user), .. ForAllowlists(fleet, links)]
            : [];

    // An entry server forwards no UDP, and most apps then try no other address of the name.
    private static IEnumerable<ClientServer> PastEntryServers(FleetData fleet, ClientServer[] links, ulong user) =>
        from link in links
        where link is { IsDatagram: true, HasFixedHost: false }
        let exits = fleet
            .Nodes.Values.Where(node => fleet.Server(node).TakesDirectUsers && !Disclosure.IsPrivate(fleet, node))
            .Where(node => !link.IsClosedOn(fleet.PathsOf(node.Name)))
            .ToArray()
        where exits.Length > 0
        select link with
        {
            Host = exits[user % (ulong)exits.Length].Address,
            Title = $"{link.Title} direct",
        };

    // A user behind an allowlist can neither open the subscription URL nor reach an exit.
    private static IEnumerable<ClientServer> ForAllowlists(FleetData fleet, ClientServer[] links) =>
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
