using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>Classifies the IPv4 and IPv6 addresses at one name. An address that neither works nor has to leave keeps its record.</summary>
/// <param name="fleet">The servers that the name may list.</param>
/// <param name="listed">The addresses that have a record of the fleet there, or are about to get one.</param>
internal sealed class NameAddresses(FleetData fleet, HashSet<string> listed)
{
    // A ban concerns only the IPv4 address: the censor may have missed the other one.
    private FleetData WithoutBans => field ??= fleet with { Bans = FleetBans.None };

    /// <summary>Whether an address belongs at the name, and is known to work.</summary>
    public bool Works(string address) =>
        fleet.NodeByRecord(address) is { } node
        && (
            address == node.Address
                ? RemovalGuard.IsSatisfied(fleet, [node])
                : ListsIpv6(node)
                    && RemovalGuard.IsSatisfied(WithoutBans, [node])
                    && Ipv6Probes.StateOf(fleet, node.Name) == ServiceState.Up
        );

    /// <summary>Why an address has to leave; unspecified if it may stay.</summary>
    public UnassignReason WhyOut(string address) =>
        fleet.NodeByRecord(address) is not { } node ? UnassignReason.Stale
        : address == node.Address ? fleet.Server(node).OutOfServiceReason
        : WithoutBans.Server(node).OutOfServiceReason is not UnassignReason.Unspecified and var reason ? reason
        : !ListsIpv6(node) ? UnassignReason.Stale
        : Ipv6Probes.StateOf(fleet, node.Name) == ServiceState.Down ? UnassignReason.ServiceDown
        : UnassignReason.Unspecified;

    private bool ListsIpv6(FleetNode node) =>
        fleet.Server(node).RunsEngine && (listed.Contains(node.Address) || fleet.Bans.IsStanding(node));
}
