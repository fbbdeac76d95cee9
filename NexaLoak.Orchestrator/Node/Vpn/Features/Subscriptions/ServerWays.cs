using System.Globalization;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Finds the ways into servers for a user, by the operator's document.</summary>
internal sealed class ServerWays(VpnConfigurator configurator, NodeDescription self, TimeProvider time)
{
    private readonly ServerTemplates _templates = new(configurator, self.Domain, time);

    /// <summary>All of them, in the order of the servers. By address: names are blocked before addresses, and an app changes servers faster than DNS does.</summary>
    public IReadOnlyList<ClientServer> Into(IEnumerable<OrderedServer> servers, FleetData fleet, FleetUser user)
    {
        IEnumerable<ClientServer> all =
            servers.SelectMany(server =>
                Into(fleet, server, _templates.For(fleet, server.Node, user), fleet.Ipv6.GetValueOrDefault(server.Node.Name)));

        // An address that the operator has set may be the same for all servers, and then has no location.
        return
        [
            .. all.GroupBy(way => way.HasFixedHost ? ClientLinks.Of(way with { Title = "" }) : new object())
                .Select(same => same.DistinctBy(way => way.Location).Count() > 1 ? same.First() with { Location = "" } : same.First()),
        ];
    }

    /// <summary>The entries for the IPv6 addresses of the servers, unless a block has already replaced their IPv4 address.</summary>
    public IEnumerable<ClientServer> OverIpv6(IEnumerable<OrderedServer> servers, FleetData fleet, FleetUser user) =>
        from server in servers
        let address = fleet.Ipv6.GetValueOrDefault(server.Node.Name)
        where address is not null && (server.Obstacle != ReachClass.Dark || server.Relays.Count > 0)
        from entry in _templates.For(fleet, server.Node, user)
        where !entry.HasFixedHost
        select entry with { Host = address };

    /// <summary>The entries for the fleet's names.</summary>
    public IEnumerable<ClientServer> ByName(IEnumerable<OrderedServer> servers, FleetData fleet, FleetUser user) =>
        NameEntries.For(
            [.. servers.Where(server => fleet.Server(server.Node).HasPublicAddress)
                .Select(server => _templates.For(fleet, server.Node, user))],
            [.. fleet.Vpn.Names.Except(fleet.Names.Retired)]);

    /// <summary>
    /// The entries that keep a user in the chosen location: those by its country's name, and its last servers while they are out of
    /// service. An app whose selection is missing from an update returns to <c>auto</c>, which may be in another country.
    /// </summary>
    public IEnumerable<ClientServer> ForLocations(IReadOnlyList<OrderedServer> listed, FleetData fleet, FleetUser user)
    {
        HashSet<string> served = [.. listed.Select(server => LocationOf(server.Node))];
        OrderedServer[] last =
        [
            .. from node in fleet.Nodes.Values
            where !served.Contains(LocationOf(node)) && !fleet.Machines.IsTested(node.Name)
            select OrderedServer.Find(fleet, node, network: "", country: ""),
        ];
        IEnumerable<ClientServer> byName =
            from server in listed.Concat(last)
            where fleet.Server(server.Node).HasPublicAddress
            from pool in fleet.Pools.Pools.Values
            where pool is { IsForUsers: false, Name.Length: > 0 } && FleetPools.IsIn(fleet, server.Node, pool.Country)
            group _templates.For(fleet, server.Node, user) by (Location: LocationOf(server.Node), pool.Name) into servers
            from entry in NameEntries.ForLocation([.. servers], servers.Key.Location, servers.Key.Name)
            select entry;

        // An address that the operator has set may lead to any server.
        return Into(last, fleet, user).Where(entry => !entry.HasFixedHost).Select(entry => entry with { IsOnlyForLocation = true })
            .Concat(byName);

        string LocationOf(FleetNode node) => Locations.Of(node, fleet.Server(node).Role == ServerRole.Entry);
    }

    /// <summary>Those into one server: through others, by its own address, or both.</summary>
    /// <param name="fleet">The state.</param>
    /// <param name="server">The server.</param>
    /// <param name="direct">The ways by its own address.</param>
    /// <param name="ipv6">Its IPv6 address; <c>null</c> for none.</param>
    public static IEnumerable<ClientServer> Into(FleetData fleet, OrderedServer server, IReadOnlyList<ClientServer> direct, string? ipv6)
    {
        bool isDirect = fleet.Server(server.Node).HasPublicAddress && (server.IsOnTrial || server.Relays.Count == 0);
        ClientServer[] own = [.. direct.Where(way => !way.HasFixedHost)];
        return
        [
            .. server.Relays.SelectMany((relay, number) => Through(relay, own).Select(way => Number(way, number))),
            .. isDirect ? ServerOrder.Around(own, server, ipv6).Select(way => Number(way, server.Relays.Count)) : [],
            .. direct.Where(way => way.HasFixedHost),
        ];
    }

    // What the relay does not lead to, nobody reaches.
    private static IEnumerable<ClientServer> Through(Relay relay, IEnumerable<ClientServer> direct) =>
        from way in direct
        let port = relay.Towards(way.Port)
        where port is not null
        select way with { Host = relay.EntryAddress, Port = port.Value };

    private static ClientServer Number(ClientServer way, int number) => number == 0 ? way : way with { Title = string.Create(CultureInfo.InvariantCulture, $"{way.Title} ({number + 1})") };
}
