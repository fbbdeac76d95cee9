using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Relays;

namespace NexaLoak.Orchestrator.Fleet.Containment;

/// <summary>
/// The one filter for servers' addresses. Code that hands out addresses works on a view from here, which lacks the servers that its
/// audience may not learn. While the mode is off, each view is the state itself.
/// </summary>
internal static class Disclosure
{
    /// <summary>Whether only some users may know a server. Voters never qualify: a DNS record lists them, and they cannot move.</summary>
    public static bool IsPrivate(FleetData fleet, FleetNode node) => fleet.Containment.IsOn && CanBePrivate(fleet, node);

    /// <summary>Whether a server is private as soon as the mode is on.</summary>
    public static bool CanBePrivate(FleetData fleet, FleetNode node) =>
        fleet.Server(node) is { Role: ServerRole.Exit, HasPublicAddress: true } && !fleet.Containment.PublicServers.Contains(node.Name);

    /// <summary>The view for DNS and for edge proxies.</summary>
    public static FleetData ToAnyone(FleetData fleet) => fleet.Containment.IsOn ? Only(fleet, node => !IsPrivate(fleet, node)) : fleet;

    /// <summary>
    /// The view for one user. Of the public servers it has only entry servers, so that a censor who blocks what a subscription lists leaves
    /// its URL working. It has no IPv6 addresses and no relays, which stay the same when a server gets a new address.
    /// </summary>
    public static FleetData ToUser(FleetData fleet, ulong user)
    {
        FleetContainment containment = fleet.Containment;
        if (!containment.IsOn)
        {
            return fleet;
        }

        bool isQuarantined = containment.Rulings.GetValueOrDefault(user).IsQuarantine;
        return Only(fleet, node => fleet.Server(node).Role == ServerRole.Entry || IsGiven(node)) with
        {
            Ipv6 = FleetData.Empty.Ipv6,
            Relays = FleetRelays.None,
        };

        bool IsGiven(FleetNode node) =>
            containment.At(node.Address).GivenTo(user) is not null
            && IsPrivate(fleet, node)
            && isQuarantined == (node.Name == containment.QuarantineServer);
    }

    /// <summary>Whether a kind of observer must not learn a server's address, because a third party may run it.</summary>
    public static bool IsHiddenFrom(FleetData fleet, FleetNode node, string source) =>
        IsPrivate(fleet, node) && source != Observer.Connections && !TestsPrivateServers(source);

    /// <summary>Whether a kind of observer connects to private servers.</summary>
    public static bool TestsPrivateServers(string source) => source is Observer.Probe or Observer.OwnUrl;

    /// <summary>Whether a server is private, on any kind of node.</summary>
    /// <param name="fleet">The state.</param>
    /// <param name="server">The server's name.</param>
    /// <param name="isExitView">Whether the state is an exit node's part, which does not say who votes.</param>
    public static bool IsPrivate(FleetData fleet, string server, bool isExitView) =>
        isExitView
            ? fleet.Containment.IsOn && !fleet.Containment.PublicServers.Contains(server)
            : fleet.Nodes.GetValueOrDefault(server) is { } node && IsPrivate(fleet, node);

    /// <summary>Whether a server must neither show the domain's certificate nor be asked for the domain.</summary>
    public static bool HidesDomain(FleetData fleet, string server, bool isExitView) =>
        !fleet.Containment.AllowsDomain && IsPrivate(fleet, server, isExitView);

    /// <summary>An exit node's part of the state: only which servers are private, and whether they hide the domain.</summary>
    public static FleetContainment ToExitNode(FleetData fleet) =>
        fleet.Containment.IsOn
            ? FleetContainment.None with
            {
                Version = 1,
                AllowsDomain = fleet.Containment.AllowsDomain,
                PublicServers = FleetContainment.None.PublicServers.Union(ToAnyone(fleet).Nodes.Keys),
            }
            : FleetContainment.None;

    private static FleetData Only(FleetData fleet, Func<FleetNode, bool> isShown) =>
        fleet with
        {
            Nodes = FleetData.Empty.Nodes.AddRange(fleet.Nodes.Where(node => isShown(node.Value))),
        };
}
