using System.Net;
using System.Net.Sockets;

namespace NexaLoak.Orchestrator.Remote;

/// <summary>Tells public addresses from private ones.</summary>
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

    public static bool IsPublicIpv4(this IPAddress address) =>
        address.AddressFamily == AddressFamily.InterNetwork && !Private.Any(network => network.Contains(address));
}
