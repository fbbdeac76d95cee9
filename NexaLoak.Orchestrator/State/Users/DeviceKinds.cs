using NexaLoak.Orchestrator.Fleet.Membership.Versions;

namespace NexaLoak.Orchestrator.Fleet.Users;

/// <summary>
/// The high bits of a device's key, which say how it connects. One phone can use IPv4, IPv6 and a proxy at once, so the limit applies to
/// each kind separately.
/// </summary>
internal static class DeviceKinds
{
    /// <summary>The bits of a key that hold the hash of the network. The others are zero for IPv4.</summary>
    public const uint Hash = ushort.MaxValue;

    /// <summary>Marks an IPv6 network.</summary>
    public const uint Ipv6 = 1 << 16;

    /// <summary>The only key of all devices whose address a proxy hides.</summary>
    public const uint Proxied = 2 << 16;

    /// <summary>Whether all servers know the kinds. Before, a key is only a hash.</summary>
    public static bool AreEnabled(FleetData fleet) => FleetVersion.IsActive(fleet, 6);

    /// <summary>The kind of a key.</summary>
    public static uint Of(uint key) => key & ~Hash;
}
