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
    private const int ServersForFailover = 2;

    /// <summary>Whether only some users may know a server. Voters never qualify: a DNS record lists them, and they cannot move.</summary>
    public static bool IsPrivate(FleetData fleet, FleetNode node) => fleet.Containment.IsOn && CanBePrivate(fleet, node);

    /// <summary>Whether a server is private as soon as the mode is on.</summary>
    public static bool CanBePrivate(FleetData fleet, FleetNode node) =>
        fleet.Server(node) is { Role: ServerRole.Exit, HasPublicAddress: true } && !fleet.Containment.PublicServers.Contains(node.Name);

    /// <summary>The view for DNS and for edge proxies.</summary>
    public static FleetData ToAnyone(FleetData fleet) => fleet.Containment.IsOn ? Only(fleet, node => !IsPrivate(fleet, node)) : fleet;

    /// <summary>
    /// The servers that are assigned to one user, and the entry servers. The view has no IPv6 addresses and no relays, which stay the same
    /// when a server gets a new address.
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

    /// <summary>
    /// The view for a subscription: <see cref="ToUser"/>, filled up with public servers so that an app can fail over without an update.
    /// That reveals nothing, because the subscription URL resolves to them.
    /// </summary>
    /// <param name="fleet">The state.</param>
    /// <param name="user">The user's number.</param>
    /// <param name="hasAccess">Whether the user may connect. Otherwise, the view has no private server.</param>
    public static FleetData ToSubscription(FleetData fleet, ulong user, bool hasAccess = true)
    {
        FleetData own = ToUser(hasAccess ? fleet : ToAnyone(fleet), user);
        int missing = fleet.Containment.IsOn ? ServersForFailover - own.Nodes.Values.Count(node => fleet.Server(node).Serves) : 0;
        if (missing <= 0)
        {
            return own;
        }

        FleetNode[] shared = [.. fleet.Nodes.Values.Where(node => !IsPrivate(fleet, node) && fleet.Server(node).TakesDirectUsers)];
        IEnumerable<KeyValuePair<string, FleetNode>> fallbacks =
            from one in shared.Index()
            orderby fleet.Bans.Of(one.Item) is not null, (user + (ulong)one.Index) % (ulong)shared.Length
            select KeyValuePair.Create(one.Item.Name, one.Item);
        return own with { Nodes = own.Nodes.AddRange(fallbacks.Take(missing)) };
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
