using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Membership.Addresses;

/// <summary>Commands that change a server's address: first a request, and then the leader's move.</summary>
internal static class AddressCommands
{
    /// <summary>A server reports its own address. Another server may still be listed there, and must move first or along with it.</summary>
    public static Transition Claim(FleetData fleet, string address, CommandOrigin origin) =>
        fleet.NodeByRaftId(origin.Proposer) is not { } node
            ? Transition.Refused(fleet, $"No node with Raft id {origin.Proposer} is registered.")
            : Store(fleet, node, new AddressRequest(address, origin.TimeUnixMs, IsOwn: true));

    /// <summary>An operator or a planner requests addresses. Either all requests are stored, or none.</summary>
    public static Transition Request(FleetData fleet, IReadOnlyList<ServerAddress> servers, CommandOrigin origin)
    {
        if (!AreDistinct(servers))
        {
            return Transition.Invalid(fleet, "Name at least one server, and each server and each address only once.");
        }

        FleetData next = fleet;
        foreach (ServerAddress server in servers)
        {
            Transition stored = fleet.Nodes.TryGetValue(server.Name, out FleetNode? node)
                ? Store(next, node, new AddressRequest(server.Address, origin.TimeUnixMs, IsOwn: false))
                : Transition.NotFound(fleet, ServerNameError.Explain(fleet, server.Name));
            if (!stored.Reply.Accepted)
            {
                return stored with { Fleet = fleet };
            }

            next = stored.Fleet;
        }

        return
            servers
                .Select(server => OtherAt(next, server))
                .FirstOrDefault(other => other is { Requested: null } && !fleet.Server(other).IsLost)
                is { } owner
            ? Transition.Refused(
                fleet,
                $"{owner.Address} is the address of {owner.Name}. If {owner.Name} has moved too, set both addresses at once."
            )
            : Transition.Accepted(next);
    }

    /// <summary>The leader moves servers to their requested addresses.</summary>
    public static Transition Move(FleetData fleet, IReadOnlyList<ServerAddress> servers, CommandOrigin origin)
    {
        if (!AreDistinct(servers) || Movable(fleet, servers).Count != servers.Count)
        {
            return Transition.Refused(fleet, "An address is no longer requested, or belongs to another server.");
        }

        fleet = WithPreferredRelaysMoved(fleet, servers);
        foreach (ServerAddress server in servers)
        {
            (FleetData before, FleetNode node) = (fleet, fleet.Nodes[server.Name]);
            fleet = MachineMembers.IsProvisioned(fleet, node) ? MachineCommands.AfterMove(fleet, node, server.Address, origin) : fleet;
            fleet = fleet.Bans.IsStanding(node)
                ? fleet.WithIncident(IncidentKind.Unbanned, origin.TimeUnixMs, node.Name, server.Address)
                : fleet;

            // After a swap, a server that is off cannot release its IPv6 address to the other. It announces its own when it is back.
            fleet = fleet.Server(node).IsLost ? fleet with { Ipv6 = fleet.Ipv6.Remove(node.Name) } : fleet;
            fleet = NodeCommands.Move(
                fleet,
                node with
                {
                    Address = server.Address,
                    FormerAddress = node.Address,
                    Requested = null,
                },
                origin
            );
            fleet = SpareAddressCommands.AfterMove(before, fleet, server, origin);
        }

        return Transition.Accepted(fleet);
    }

    /// <summary>The moves that are still requested, and that together leave each address with one server.</summary>
    public static IReadOnlyList<ServerAddress> Movable(FleetData fleet, IReadOnlyList<ServerAddress> servers)
    {
        ServerAddress[] possible =
        [
            .. servers
                .Where(server =>
                    fleet.Nodes.GetValueOrDefault(server.Name) is { IsBehindNat: false } node && node.Requested?.Address == server.Address
                )
                .Where(server => OtherAt(fleet, server) is not { } owner || servers.Any(other => other.Name == owner.Name))
                .DistinctBy(server => server.Address),
        ];
        return possible.Length == servers.Count ? possible : Movable(fleet, possible);
    }

    private static Transition Store(FleetData fleet, FleetNode node, AddressRequest request)
    {
        string address = request.Address;
        if (address.Length == 0 || address == node.Address)
        {
            return With(null);
        }

        if (!FleetRules.IsAddress(address) || (AddressRanges.IsPublic(node.Address) && !AddressRanges.IsPublic(address)))
        {
            return Transition.Invalid(fleet, $"The address of {node.Name} must be a public IPv4 address, such as 203.0.113.7.");
        }

        return node.IsBehindNat
            ? Transition.Refused(
                fleet,
                $"Users reach {node.Name} through relays. To give it an address, use 'nexaloak servers relays disconnect'."
            )
            : With(node.Requested?.Address == address ? node.Requested : request);

        Transition With(AddressRequest? requested) =>
            Transition.Accepted(fleet with { Nodes = fleet.Nodes.SetItem(node.Name, node with { Requested = requested }) });
    }

    // A server names its preferred relay by address. All are replaced in one pass, because two relays may swap theirs.
    private static FleetData WithPreferredRelaysMoved(FleetData fleet, IReadOnlyList<ServerAddress> servers)
    {
        IEnumerable<KeyValuePair<string, RelayWish>> moved =
            from wish in fleet.Relays.Wishes
            join server in servers on wish.Value.Through equals fleet.Nodes[server.Name].Address
            select KeyValuePair.Create(wish.Key, wish.Value with { Through = server.Address });
        return fleet with { Relays = fleet.Relays with { Wishes = fleet.Relays.Wishes.SetItems(moved) } };
    }

    private static FleetNode? OtherAt(FleetData fleet, ServerAddress server) =>
        fleet.NodeByAddress(server.Address) is { } owner && owner.Name != server.Name ? owner : null;

    private static bool AreDistinct(IReadOnlyList<ServerAddress> servers) =>
        servers.Count is > 0 and <= FleetLimits.Nodes
        && servers.CountBy(server => server.Name).All(name => name.Value == 1)
        && servers.CountBy(server => server.Address).All(address => address.Value == 1 || address.Key.Length == 0);
}
