using System.Net;
using System.Net.Sockets;

namespace NexaLoak.Orchestrator.Xray.Server;

/// <summary>
/// Where users of the VPN service have no business: this machine, the networks behind it, and the fleet. The service's programs turn IPv4 addresses in the form
/// <c>::ffff:a.b.c.d</c> into plain ones before they compare.
/// </summary>
internal static class InsideAddresses
{
    // "This" network, private, shared with the provider's NAT, loopback, link-local with the clouds' metadata, protocols, benchmarks, multicast, reserved.
    private static readonly IPNetwork[] Inside4 =
    [
        .. new[]
        {
            "0.0.0.0/8", "10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8", "169.254.0.0/16", "172.16.0.0/12", "192.0.0.0/24", "192.168.0.0/16", "198.18.0.0/15",
            "224.0.0.0/4", "240.0.0.0/4",
        }.Select(IPNetwork.Parse),
    ];

    // Loopback and IPv4 in old forms, NAT64 of one's own, discarded, Teredo, 6to4, private, link-local, site-local, multicast.
    private static readonly IPNetwork[] Inside6 =
    [
        .. new[]
        {
            "::/96", "::ffff:0:0:0/96", "64:ff9b:1::/48", "100::/64", "2001::/32", "2002::/16", "fc00::/7", "fe80::/10", "fec0::/10", "ff00::/8",
        }.Select(IPNetwork.Parse),
    ];

    /// <summary>All inside networks as <c>address/bits</c>, in a fixed order.</summary>
    /// <param name="own">Single addresses besides those that are inside for everybody.</param>
    public static IReadOnlyList<string> With(IEnumerable<IPAddress> own)
    {
        IPNetwork[] single =
        [
            .. own.Where(address => !Inside4.Concat(Inside6).Any(network => network.Contains(address)))
                .Select(address => new IPNetwork(address, address.AddressFamily is AddressFamily.InterNetwork ? 32 : 128))
                .DistinctBy(network => network.ToString())
                .OrderBy(network => network.ToString(), StringComparer.Ordinal),
        ];
        IPNetwork[] all4 = [.. Inside4, .. single.Where(network => network.BaseAddress.AddressFamily is AddressFamily.InterNetwork)];
        return [.. all4.Concat(all4.Select(ThroughNat64)).Concat(Inside6).Concat(single.Except(all4)).Select(network => network.ToString())];
    }

    /// <summary>The addresses that <see cref="With"/> was given, as far as its result names them.</summary>
    public static IEnumerable<string> SingleAddresses(IEnumerable<string> inside) =>
        inside.Select(IPNetwork.Parse)
            .Where(network => network.PrefixLength == 8 * network.BaseAddress.GetAddressBytes().Length)
            .Select(network => network.BaseAddress.ToString());

    // 64:ff9b::/96 with the IPv4 address at its end, which a NAT64 gateway turns back.
    private static IPNetwork ThroughNat64(IPNetwork network) =>
        new(new IPAddress([0, 0x64, 0xFF, 0x9B, 0, 0, 0, 0, 0, 0, 0, 0, .. network.BaseAddress.GetAddressBytes()]), 96 + network.PrefixLength);
}
