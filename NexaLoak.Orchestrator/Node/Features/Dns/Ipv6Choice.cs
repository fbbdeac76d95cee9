using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns.Operations;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>Compares the IPv6 addresses of a served name with the fleet: a pure function.</summary>
internal static class Ipv6Choice
{
    /// <summary>What is to be changed. No guard is needed: the IPv4 addresses stay whatever happens here.</summary>
    /// <param name="fleet">The state.</param>
    /// <param name="content">The IPv6 records of the name.</param>
    /// <param name="isServed">Whether the name is to show servers at all.</param>
    public static IReadOnlyList<DomainChange> Changes(FleetData fleet, DomainContent content, bool isServed)
    {
        ImmutableSortedDictionary<string, string> wanted = isServed ? Wanted(fleet) : ImmutableSortedDictionary<string, string>.Empty;
        return
        [
            .. wanted.Where(server => content.Owned.All(record => record.Address != server.Value) && content.Foreign.All(record => record.Address != server.Value))
                .Select(server => new DomainChange(new OperationSubject(OperationKind.AssignIp, server.Key, server.Value, ""), null, UnassignReason.Unspecified)),
            .. content.Owned.Where(record => wanted.GetValueOrDefault(record.Owner!.Node) != record.Address)
                .Select(record => DomainChange.Unassign(record, UnassignReason.Stale, "")),
        ];
    }

    /// <summary>Servers that are well and that the domain names, and those whose other address is banned.</summary>
    public static ImmutableSortedDictionary<string, string> Wanted(FleetData fleet) => fleet.Ipv6
        .Where(server => fleet.Nodes.TryGetValue(server.Key, out Fleet.Membership.Nodes.FleetNode? node) && fleet.Server(node).Works
            && (fleet.Published.ContainsKey(node.Address) || fleet.Bans.IsStanding(node)))
        .ToImmutableSortedDictionary(StringComparer.Ordinal);
}
