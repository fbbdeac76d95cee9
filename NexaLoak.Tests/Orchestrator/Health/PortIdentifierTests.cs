using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Features.Health.Checks;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>Real handshakes with this server's own port and with another one, both on loopback.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
[Parallelizable(ParallelScope.All)]
internal sealed class PortIdentifierTests
{
    private const string Domain = "vpn.example.com";
    private const string Other = "shop.example.org";

    private readonly string _folder = Directory.CreateTempSubdirectory("nexaloak-identity-").FullName;
    private readonly string _user = Guid.NewGuid().ToString();

    [TearDown]
    public void DeleteFolder() => Directory.Delete(_folder, recursive: true);

    [TestCase(Domain, Domain, PortIdentity.Fleet)]
    [TestCase(Domain, Other, PortIdentity.Stranger)]
    [TestCase(Domain, "SSH-2.0-OpenSSH_9.2\r\n", PortIdentity.Stranger)]
    [TestCase(Domain, "HTTP/1.1 400 Bad Request\r\n\r\n", PortIdentity.Stranger)]
    [TestCase(Domain, "", PortIdentity.Silent)]
    [TestCase(Other, Other, PortIdentity.Unknown)]
    public async Task A_port_is_compared_with_the_servers_own(string ownAnswer, string otherAnswer, PortIdentity expected)
    {
        using TcpListener own = Listen(ownAnswer);
        using TcpListener other = Listen(otherAnswer);

        Assert.That(await IdentifyAsync(own, "tls", other.LocalEndpoint), Is.EqualTo(expected));
    }

    [Test]
    public async Task A_config_without_TLS_identifies_nobody()
    {
        using TcpListener own = Listen(Domain);
        using TcpListener other = Listen(Other);

        Assert.That(await IdentifyAsync(own, "none", other.LocalEndpoint), Is.EqualTo(PortIdentity.Unknown));
    }

    /// <summary>Answers one connection with a certificate for a name, or else with plain text.</summary>
    private static TcpListener Listen(string answer)
    {
        var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        _ = AnswerAsync();
        return listener;

        async Task AnswerAsync()
        {
            using Socket socket = await listener.AcceptSocketAsync();
            await using var stream = new NetworkStream(socket);
            if (answer is Domain or Other)
            {
                using X509Certificate2 certificate = SelfSigned.Create(answer, answer);
                await using var tls = new SslStream(stream, leaveInnerStreamOpen: true);
                await tls.AuthenticateAsServerAsync(certificate);
            }
            else
            {
                await stream.WriteAsync(System.Text.Encoding.ASCII.GetBytes(answer));
            }

            socket.Shutdown(SocketShutdown.Send);
            await stream.CopyToAsync(Stream.Null);
        }
    }

    private async Task<PortIdentity> IdentifyAsync(TcpListener own, string security, EndPoint target)
    {
        int port = ((IPEndPoint)own.LocalEndpoint).Port;
        JsonObject inbound = CheckedEngine.Inbound("main", stream: new JsonObject { ["security"] = security });
        (inbound["port"], inbound["settings"]!["clients"]![0]!["id"]) = (port, _user);
        var host = new FakeHost(_folder);
        await File.WriteAllTextAsync(host.File, new JsonObject { ["inbounds"] = new JsonArray(inbound) }.ToJsonString());
        var identifier = new PortIdentifier(
            new CheckSite(Domain, []),
            new VpnSettings(port) { Engine = EngineKind.Xray },
            new VpnSite("n1", IPAddress.Loopback, _folder, _folder, []) { CheckUser = () => _user },
            new RunningConfiguration(host)
        );
        return (await identifier.IdentifyAsync([(IPEndPoint)target], CancellationToken.None)).Single();
    }
}
