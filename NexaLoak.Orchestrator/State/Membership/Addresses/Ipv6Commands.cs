using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Membership.Addresses;

/// <summary>
/// Decides whose an IPv6 address is. As with IPv4, a server's first address is trusted. It must prove its key at a later one, and at one
/// that another server has had.
/// </summary>
internal static class Ipv6Commands
{
    /// <summary>A server announces its IPv6 address, or withdraws it with an empty one.</summary>
    public static Transition Announce(FleetData fleet, string address, CommandOrigin origin)
    {
        if (fleet.NodeByRaftId(origin.Proposer) is not { } node)
        {
            return Transition.Refused(fleet, $"No node with Raft id {origin.Proposer} is registered.");
        }

        if (address.Length > 0 && (!FleetRules.IsIpv6(address) || IsTaken(fleet, node, address)))
        {
            return Transition.Refused(fleet, "The address is not an IPv6 address of a single host, or another server has it.");
        }

        FleetData next = CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ReportIpv6) ? Remember(fleet, node, address) : fleet;
        IEnumerable<string> released = next.Ipv6.Where(other => other.Value == address).Select(other => other.Key).Append(node.Name);
        next = next with { Ipv6 = next.Ipv6.RemoveRange(released) };
        return Transition.Accepted(address.Length == 0 ? next : next with { Ipv6 = next.Ipv6.Add(node.Name, address) });
    }

    /// <summary>Whether another server holds an address. An unproven claim gives way to the previous owner.</summary>
    public static bool IsTaken(FleetData fleet, FleetNode node, string address) =>
        fleet.Ipv6.Any(other =>
            other.Key != node.Name
            && other.Value == address
            && !(Owns(node, address) && fleet.Nodes.GetValueOrDefault(other.Key) is { MustProveIpv6: true })
        );

    /// <summary>Records that a server's key has answered at its address. The previous owner would now have to prove its own.</summary>
    public static FleetData Prove(FleetData fleet, FleetNode node) =>
        fleet with
        {
            Nodes = fleet.Nodes.SetItems(
                from one in fleet.Nodes.Values
                where one.LastIpv6 == node.LastIpv6
                select KeyValuePair.Create(one.Name, one with { MustProveIpv6 = one.Name != node.Name })
            ),
        };

    private static bool Owns(FleetNode node, string address) => node.LastIpv6 == address && !node.MustProveIpv6;

    private static FleetData Remember(FleetData fleet, FleetNode node, string address)
    {
        // An address from before the upgrade is only in the list of announced ones.
        string last = node.LastIpv6.Length > 0 ? node.LastIpv6 : fleet.Ipv6.GetValueOrDefault(node.Name, "");
        if (address.Length == 0 || address == last)
        {
            return With(fleet, node with { LastIpv6 = last });
        }

        bool mustProve = last.Length > 0 || fleet.Nodes.Values.Any(other => other.LastIpv6 == address);
        return With(fleet, node with { LastIpv6 = address, MustProveIpv6 = mustProve }) with
        {
            Ipv6Reports = fleet.Ipv6Reports.RemoveRange(fleet.Ipv6Reports.Keys.Where(key => key.Target == node.Name)),
        };
    }

    private static FleetData With(FleetData fleet, FleetNode node) => fleet with { Nodes = fleet.Nodes.SetItem(node.Name, node) };
}
