using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>What the fleet hears of the address from which a user is connected: enough to tell his devices apart, and too little to find the address.</summary>
internal static class DeviceKey
{
    private const int NetworkBytes = 8;

    /// <summary>The user and the device of a connection.</summary>
    public static (ulong User, uint Device) Of(UserConnection connection)
    {
        ulong user = FleetUsers.NumberIn(connection.Label);
        return (user, Of(user, connection.Client.Address));
    }

    /// <summary>16 bits of a hash. All addresses of one IPv6 network are one device: a phone changes them all the time.</summary>
    public static uint Of(ulong user, IPAddress address)
    {
        byte[] bytes = address.GetAddressBytes();
        byte[] number = new byte[sizeof(ulong)];
        BinaryPrimitives.WriteUInt64LittleEndian(number, user);
        return BinaryPrimitives.ReadUInt16LittleEndian(SHA256.HashData([.. number, .. address.AddressFamily == AddressFamily.InterNetworkV6 ? bytes[..NetworkBytes] : bytes]));
    }
}
