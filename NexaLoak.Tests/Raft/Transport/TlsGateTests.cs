using System.Net;
using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Tests.Transport;

[Parallelizable(ParallelScope.All)]
internal sealed class TlsGateTests
{
    [TestCase("secret.example.com")]
    [TestCase(null, Description = "The first step of a rolling change.")]
    public async Task A_node_with_a_gate_reaches_a_peer(string? gateOfPeer)
    {
        await using var cluster = new TransportCluster(2);
        await using TransportNode two = await StartAsync(cluster, 2, gateOfPeer);
        await using TransportNode one = await StartAsync(cluster, 1, "secret.example.com");

        await Eventually.Holds(
            () =>
            {
                one.Transport.Send(TransportCluster.Heartbeat(1, 2));
                return !two.Listener.Messages.IsEmpty;
            },
            "a heartbeat arrives"
        );
    }

    [Test]
    public async Task A_valid_certificate_does_not_replace_the_name()
    {
        await using var cluster = new TransportCluster(2);
        await using TransportNode two = await StartAsync(cluster, 2, "secret.example.com");

        Assert.That(
            await PeerAuthenticationTests.CanCall(cluster.EndPoints[new NodeId(2)], PeerAuthenticationTests.AsNode(cluster.Authority, 1)),
            Is.False
        );
        await Eventually.Holds(
            () => two.Log.Warnings.Any(warning => warning.Contains("TLS server name", StringComparison.Ordinal)),
            "the refusal is logged"
        );
    }

    private static Task<TransportNode> StartAsync(TransportCluster cluster, ulong node, string? serverName)
    {
        PeerAuthentication credentials = cluster.Credentials(node);
        credentials.Gate = serverName is null ? null : new OneName(serverName);
        return TransportNode.StartAsync(
            TransportCluster.Identity(node),
            cluster.EndPoints[new NodeId(node)],
            cluster.Addresses,
            credentials,
            TransportCluster.FastOptions()
        );
    }

    private sealed record OneName(string ServerName) : ITlsGate
    {
        public bool Admits(string serverName, EndPoint? caller) => serverName == ServerName;
    }
}
