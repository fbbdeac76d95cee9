using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Vpn.Rollouts;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Rollouts;

/// <summary>The canary's request for a subscription, against a server with a self-signed certificate.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class SubscriptionCheckTests
{
    [TestCase("200 OK\r\nsubscription-userinfo: total=0", true)]
    [TestCase("503 Service Unavailable\r\nretry-after: 60", true)]
    [TestCase("200 OK\r\nserver: decoy", false)]
    public async Task Only_a_response_of_the_node_passes(string head, bool passes)
    {
        using X509Certificate2 certificate = SelfSigned.Create("vpn.test");
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var url = new Uri($"https://vpn.test:{((IPEndPoint)listener.LocalEndpoint).Port}/token");

        Task<EndToEndResult[]> check = SubscriptionCheck.RunAsync(url, IPAddress.Loopback, Eventually.Limit, CancellationToken.None);
        using TcpClient client = await listener.AcceptTcpClientAsync();
        await using var tls = new SslStream(client.GetStream());
        await tls.AuthenticateAsServerAsync(certificate);
        await tls.ReadAtLeastAsync(new byte[1024], 1);
        await tls.WriteAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 {head}\r\ncontent-length: 0\r\n\r\n"));

        Assert.That((await check).Select(result => result.Failure.Length == 0), Is.EqualTo([passes, false]));
    }
}
