using System.Net;
using System.Net.Sockets;

namespace NexaLoak.Orchestrator.Fleet.Membership.Addresses;

/// <summary>Tells the addresses that users can reach from those of private networks.</summary>
internal static class AddressRanges
{
    private static readonly IPNetwork[] Private =
    [
        IPNetwork.Parse("0.0.0.0/8"),
        IPNetwork.Parse("10.0.0.0/8"),
        IPNetwork.Parse("100.64.0.0/10"),
        IPNetwork.Parse("127.0.0.0/8"),
        IPNetwork.Parse("169.254.0.0/16"),
        IPNetwork.Parse("172.16.0.0/12"),
        IPNetwork.Parse("192.168.0.0/16"),
    ];

    private static readonly IPNetwork GlobalIpv6 = IPNetwork.Parse("2000::/3");

    public static bool IsPublic(IPAddress address) =>
        address.AddressFamily == AddressFamily.InterNetworkV6
            ? GlobalIpv6.Contains(address)
            : !Private.Any(network => network.Contains(address));

    public static bool IsPublic(string address) => IPAddress.TryParse(address, out IPAddress? parsed) && IsPublic(parsed);
}
