using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Tests.Transport;

/// <summary>The TLS settings for Windows and macOS, as far as Linux can run them.</summary>
[TestFixture]
public sealed class TlsPlatformTests
{
    [Test]
    [Platform("Linux")]
    public void Linux_accepts_only_TLS_13() => Assert.That(TlsPlatform.Protocols, Is.EqualTo(SslProtocols.Tls13));

    [Test]
    public async Task Nodes_with_copied_keys_authenticate_each_other_over_TLS_12()
    {
        using var authority = ClusterCertificateAuthority.Create("test");
        using Credentials one = CredentialsOf(authority, 1);
        using Credentials two = CredentialsOf(authority, 2);
        NodeIdentity? caller = null;
        SslClientAuthenticationOptions calling = one.CreateClientOptions(new NodeId(2), static _ => null, null);
        SslServerAuthenticationOptions accepting = two.CreateServerOptions(static _ => null, peer => caller = peer, static _ => { });
        calling.EnabledSslProtocols = accepting.EnabledSslProtocols = SslProtocols.Tls12;

        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var socket = new TcpClient();
        await socket.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        using TcpClient accepted = await listener.AcceptTcpClientAsync();
        await using var client = new SslStream(socket.GetStream());
        await using var server = new SslStream(accepted.GetStream());
        await Task.WhenAll(client.AuthenticateAsClientAsync(calling), server.AuthenticateAsServerAsync(accepting))
            .WaitAsync(Eventually.Limit);

        Assert.That(client.SslProtocol, Is.EqualTo(SslProtocols.Tls12));
        Assert.That(caller, Is.EqualTo(one.Identity));
    }

    private static Credentials CredentialsOf(ClusterCertificateAuthority authority, ulong node)
    {
        using NodeCertificate issued = authority.IssueNode(new NodeId(node));
        return new Credentials(
            new NodeCertificate(TlsPlatform.WithStoredKey(issued.Certificate)),
            [X509CertificateLoader.LoadCertificate(authority.Certificate.RawData)]
        );
    }
}
