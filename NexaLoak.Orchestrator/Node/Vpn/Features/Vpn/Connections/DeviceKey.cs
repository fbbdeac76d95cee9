using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Features.Vpn.Connections;

/// <summary>A short hash of the network from which a user is connected. It tells devices apart, and does not reveal the network.</summary>
internal static class DeviceKey
{
    // About 16,000 IPv4 networks share each value.
    private const uint Mask = (1 << 10) - 1;

    /// <summary>The user and the device of a connection.</summary>
    public static (ulong User, uint Device) Of(UserConnection connection)
    {
        ulong user = FleetUsers.NumberIn(connection.Label);
        return (user, Of(user, connection.Client.Address));
    }

    /// <summary>A device is an IPv4 /24 or an IPv6 /64: a carrier's NAT has several addresses, and a phone changes its own.</summary>
    public static uint Of(ulong user, IPAddress address) => Hash(user, address, ipv4Bytes: 3) & Mask;

    /// <summary>The key that a data plane from before an upgrade reports, which is a hash of the whole IPv4 address.</summary>
    public static uint OfEarlierVersion(ulong user, IPAddress address) => Hash(user, address, ipv4Bytes: 4);

    private static ushort Hash(ulong user, IPAddress address, int ipv4Bytes)
    {
        byte[] number = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(number, user);
        byte[] network = address.GetAddressBytes()[..(address.AddressFamily == AddressFamily.InterNetworkV6 ? 8 : ipv4Bytes)];
        return BinaryPrimitives.ReadUInt16LittleEndian(SHA256.HashData([.. number, .. network]));
    }
}
