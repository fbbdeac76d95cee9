using System.Net;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet.Membership.Addresses;
using NexaLoak.Orchestrator.Remote;

namespace NexaLoak.Orchestrator.Up.Preflight;

/// <summary>Finds the address at which users reach a server: a pure function.</summary>
internal static class PublicAddress
{
    /// <summary>The named address if the server has it, else the server's own, else the named one through NAT.</summary>
    /// <exception cref="OperatorException">None of them is public.</exception>
    public static IPAddress Of(ServerFacts server) =>
        Find(server)
        ?? throw new OperatorException(
            $"No public IPv4 address of {server.Host} is known. "
                + (server.IsLocal || server.GivenAddress is not null ? "Name it with --address. " : "Name the server by that address. ")
                + "If it has none, add it later with 'nexaloak node join --behind-nat'."
        );

    /// <summary>The address that the fleet has for a member, and the one that it should have.</summary>
    /// <param name="server">A server with a node.</param>
    /// <param name="status">A voter's status; <c>null</c> if none has answered.</param>
    /// <param name="profile">The servers of earlier runs.</param>
    /// <exception cref="OperatorException"><c>--address</c> is not public.</exception>
    public static (IPAddress Listed, IPAddress Wanted) OfMember(ServerFacts server, NodeStatus? status, IEnumerable<FleetServer> profile)
    {
        NodeSummary node = server.Node!;
        ServerStatus? member = status?.Servers?.FirstOrDefault(one => one.Id == node.Name);
        IPAddress listed = IPAddress.TryParse(member?.Address, out IPAddress? address) ? address : node.Address;

        // A server may have one address for SSH, and another that is forwarded or relayed to it.
        bool isUsualLogin = profile.Any(known => known.Name == node.Name && known.Target.ToString() == server.Host);
        bool stays =
            server.Interfaces.Concat(server.Resolved).Contains(listed)
            || !AddressRanges.IsPublic(listed)
            || (isUsualLogin && member is not null && IsReached(member));
        return (
            listed,
            server.GivenAddress is not null ? Of(server)
            : stays ? listed
            : Find(server) ?? listed
        );
    }

    /// <summary>The server's first public IPv6 address; <c>null</c> for none.</summary>
    public static IPAddress? Ipv6Of(ServerFacts server) => server.Addresses("address6").FirstOrDefault(AddressRanges.IsPublic);

    private static IPAddress? Find(ServerFacts server)
    {
        IEnumerable<IPAddress> candidates = server.GivenAddress is { } given
            ? [given]
            : server.Resolved.Intersect(server.Interfaces).Concat(server.Interfaces).Concat(server.Resolved);
        return candidates.FirstOrDefault(AddressRanges.IsPublic);
    }

    // A server that stays published although it fails its own checks has an open port.
    private static bool IsReached(ServerStatus member) =>
        member is { State: "healthy" or "drained" } or { Through.Count: > 0 } or { Published: true, EndToEnd: EndToEndStatus.Failed };
}
