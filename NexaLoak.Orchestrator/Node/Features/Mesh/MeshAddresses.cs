using System.Globalization;
using System.Net;

namespace NexaLoak.Orchestrator.Features.Mesh;

/// <summary>Addresses and ports of the mesh. Under each server's address in it lies one by which only the server at the other end of a link is reached, whatever way packets take.</summary>
internal static class MeshAddresses
{
    /// <summary>UDP port at which the servers' links end, on their public addresses.</summary>
    public const int LinkPort = 7402;

    /// <summary>UDP port for pings and messages, inside.</summary>
    public const int TalkPort = 7403;

    /// <summary>A server's address on its links.</summary>
    public static IPAddress OnLinks(ulong raftId) => IPAddress.Parse(string.Create(CultureInfo.InvariantCulture, $"10.78.{raftId / 256 % 256}.{raftId % 256}"));

    /// <summary>Whose address it is, on links or above them.</summary>
    public static ulong IdOf(IPAddress address) => address.GetAddressBytes() is [_, _, var high, var low] ? ((ulong)high * 256) + low : 0;
}
