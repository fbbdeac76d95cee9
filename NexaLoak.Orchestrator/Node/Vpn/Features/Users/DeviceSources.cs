using System.Net;
using System.Net.Sockets;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>Adds the <see cref="DeviceKinds"/> to the devices that the engine serves: a pure function.</summary>
internal static class DeviceSources
{
    // From https://www.cloudflare.com/ips/. Each connection of a phone through the CDN may come from another of these.
    private static readonly IPNetwork[] Cloudflare =
    [
        .. """
            103.21.244.0/22 103.22.200.0/22 103.31.4.0/22 104.16.0.0/13 104.24.0.0/14 108.162.192.0/18 131.0.72.0/22 141.101.64.0/18
            162.158.0.0/15 172.64.0.0/13 173.245.48.0/20 188.114.96.0/20 190.93.240.0/20 197.234.240.0/22 198.41.128.0/17
            2400:cb00::/32 2405:8100::/32 2405:b500::/32 2606:4700::/32 2803:f800::/32 2a06:98c0::/29 2c0f:f248::/32
            """.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).Select(range => IPNetwork.Parse(range)),
    ];

    /// <summary>The uses under the keys that this server reports.</summary>
    public static IEnumerable<DeviceUse> Classify(IEnumerable<DeviceUse> uses, FleetData fleet)
    {
        // A local proxy, an entry server, an edge proxy or a relay.
        HashSet<IPAddress> proxies =
        [
            IPAddress.Loopback,
            IPAddress.IPv6Loopback,
            .. fleet.Nodes.Values.SelectMany(node => (string[])[node.Address, fleet.Bans.MainAddressOf(node)]).Select(IPAddress.Parse),
        ];
        bool hasKinds = DeviceKinds.AreEnabled(fleet);
        return from use in uses
            let key = KeyOf(use.Device, IPAddress.Parse(use.Address))
            where hasKinds || key != DeviceKinds.Proxied
            group use by (use.User, Device: hasKinds ? key : use.Device) into device
            select new DeviceUse
            {
                User = device.Key.User,
                Device = device.Key.Device,
                IsOpen = device.Any(use => use.IsOpen),
                IdleMs = device.Min(use => use.IdleMs),
            };

        uint KeyOf(uint hash, IPAddress address) =>
            proxies.Contains(address) || Array.Exists(Cloudflare, range => range.Contains(address)) ? DeviceKinds.Proxied
            : address.AddressFamily == AddressFamily.InterNetworkV6 ? DeviceKinds.Ipv6 | hash
            : hash;
    }
}
