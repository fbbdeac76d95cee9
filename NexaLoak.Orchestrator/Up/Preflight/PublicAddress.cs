using System.Net;
using NexaLoak.Orchestrator.Remote;

namespace NexaLoak.Orchestrator.Up.Preflight;

/// <summary>Finds the address at which users reach a server: a pure function.</summary>
internal static class PublicAddress
{
    private static readonly IPNetwork GlobalIpv6 = IPNetwork.Parse("2000::/3");

    /// <summary>The named address if the server has it, else the server's own, else the named one through NAT.</summary>
    /// <exception cref="OperatorException">None of them is public.</exception>
    public static IPAddress Of(ServerFacts server)
    {
        IEnumerable<IPAddress> candidates = server is { IsLocal: true, Resolved: [_] }
            ? server.Resolved
            : server.Resolved.Intersect(server.Interfaces).Concat(server.Interfaces).Concat(server.Resolved);
        return candidates.FirstOrDefault(AddressRanges.IsPublicIpv4)
            ?? throw new OperatorException(
                $"No public IPv4 address of {server.Host} is known. "
                    + (server.IsLocal ? "Name it with --address. " : "Name the server by that address. ")
                    + "If it has none, add it later with 'nexaloak join --behind-nat'."
            );
    }

    /// <summary>The server's first public IPv6 address; <c>null</c> for none.</summary>
    public static IPAddress? Ipv6Of(ServerFacts server) => server.Addresses("address6").FirstOrDefault(GlobalIpv6.Contains);
}
