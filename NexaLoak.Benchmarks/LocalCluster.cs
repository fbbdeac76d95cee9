using System.Net;
using System.Net.Sockets;
using Raft.Core.Membership;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Benchmarks;

/// <summary>What three nodes on this machine need to find and to trust each other.</summary>
internal static class LocalCluster
{
    /// <summary>Stays the same, so that builds can be compared.</summary>
    public const string Id = "transfer";

    private const int Nodes = 3;

    /// <summary>Makes a certificate authority and certificates for three nodes.</summary>
    public static void CreateCredentials(string folder)
    {
        using var authority = ClusterCertificateAuthority.Create(Id);
        authority.Save(Path.Combine(folder, "ca.crt"), Path.Combine(folder, "ca.key"));
        for (int id = 1; id <= Nodes; id++)
        {
            using NodeCertificate certificate = authority.IssueNode(new NodeId((ulong)id), ["localhost"]);
            certificate.Save(Path.Combine(folder, $"{id}.crt"), Path.Combine(folder, $"{id}.key"));
        }
    }

    /// <summary>Where nobody listens.</summary>
    public static IPEndPoint FreeEndPoint()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return (IPEndPoint)socket.LocalEndPoint!;
    }
}
