using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using NexaLoak.Orchestrator.Features.ControlChannel;
using NexaLoak.Orchestrator.Features.ControlChannel.Voter;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;
using Raft.Core.Membership;
using Raft.Transport.Grpc.Security;

namespace NexaLoak.Tests.Orchestrator.ControlChannel;

[Platform("Linux")]
[Parallelizable(ParallelScope.All)]
internal sealed class PortGateTests
{
    private static readonly IPEndPoint Member = IPEndPoint.Parse("203.0.113.2:40000");
    private static readonly IPEndPoint Stranger = IPEndPoint.Parse("198.51.100.7:40000");

    [Test]
    [Slow]
    public async Task Neither_port_of_a_voter_sends_a_byte_to_a_caller_without_the_name()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync(voters: 3);
        await Eventually.Holds(() => CommandKinds.IsEstablished(fleet.State), "the fleet activates its commands");
        NodeConfiguration node = fleet.Node.Services.GetRequiredService<NodeConfiguration>();
        string authorityName = LinkAuthority.Read(node.Tls.Authority).Names[0];

        foreach (IPEndPoint port in (IPEndPoint[])[node.Self.Raft, node.Self.Fleet!])
        {
            Assert.That(await AnswersAsync(port, ""), Is.False);
            Assert.That(await AnswersAsync(port, "vpn.example.com"), Is.False);
            Assert.That(await AnswersAsync(port, SecretServerName.Of(authorityName)));
            Assert.That(await AnswersAsync(port, authorityName));
        }

        // The voters pass each other's closed gates.
        await fleet.StopNodeAsync(2);
        await fleet.StartNodeAsync(2);
        string token = await fleet.CreateTokenAsync("later", "admin");
        ApiReply reply = await fleet.Connect(voter: 2, token).V2Async("POST", "users", """{ "name": "anna" }""");
        Assert.That(reply.Status, Is.LessThan(300), reply.ToString());
    }

    [Test]
    public void A_caller_without_a_name_is_admitted_until_the_upgrade_is_finished()
    {
        FleetData fleet = FleetData.Empty with { AgreedKinds = CommandKinds.Baseline };
        PortGate gate = CreateGate(() => fleet);
        Assert.That(gate.Admits("", Stranger));
        Assert.That(gate.Admits("vpn.example.com", Stranger), Is.False);

        fleet = fleet with { AgreedKinds = CommandKinds.Known };

        Assert.That(gate.Admits("", Member), Is.False);
        Assert.That(gate.Admits(gate.ServerName, Stranger));
    }

    [Test]
    public void A_node_without_state_admits_only_its_configured_voters_without_a_name()
    {
        PortGate gate = CreateGate(() => FleetData.Empty);

        Assert.That(gate.Admits("", Stranger), Is.False);
        Assert.That(gate.Admits("", Member));
        Assert.That(gate.Admits("", new IPEndPoint(Member.Address.MapToIPv6(), Member.Port)));
    }

    [Test]
    public void Fleets_have_valid_host_names_without_a_common_length_or_prefix()
    {
        string[] names = [.. Enumerable.Range(0, 200).Select(fleet => SecretServerName.Of($"n{fleet:x32}"))];

        Assert.That(names, Is.Unique.And.All.Match(@"^[a-z]{3,}\.[a-z]{8,}\.[a-z]+$"));
        Assert.That(names.DistinctBy(name => name.Length).Count(), Is.GreaterThan(8));
        Assert.That(names.DistinctBy(name => name[0]).Count(), Is.GreaterThan(20));
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task A_client_sends_the_name_of_the_CA_only_to_a_voter_that_refuses_the_secret_one(bool isOlderVoter)
    {
        using var authority = ClusterCertificateAuthority.Create("fleet");
        using NodeCertificate voter = authority.IssueNode(new NodeId(1));
        using X509Certificate2 own = LinkAuthority.IssueOperator(authority, TimeSpan.FromMinutes(10));
        string authorityName = new LinkAuthority([authority.Certificate]).Names[0];
        string secret = SecretServerName.Of(authorityName);
        var asked = new ConcurrentQueue<string>();
        var address = new IPEndPoint(IPAddress.Loopback, Alone.FreePort());
        await using WebApplication server = CreateServer(address, name =>
        {
            asked.Enqueue(name);
            return isOlderVoter && name != authorityName ? throw new AuthenticationException("Unknown name.") : voter.Certificate;
        });
        await server.StartAsync();
        using GrpcChannel channel = LinkChannel.Open(address, authorityName, own, shown => shown is not null);

        // The server has no service, so this answer proves a complete handshake and HTTP/2.
        await Assert.ThatAsync(
            () => new FleetLink.FleetLinkClient(channel).HelloAsync(new HelloRequest()).ResponseAsync,
            Throws.TypeOf<RpcException>().With.Property("StatusCode").EqualTo(StatusCode.Unimplemented)
        );
        Assert.That(asked, Is.EqualTo(isOlderVoter ? [secret, authorityName] : (string[])[secret]));
    }

    private static WebApplication CreateServer(IPEndPoint address, Func<string, X509Certificate2> certificateFor)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        var handshake = new TlsHandshakeCallbackOptions
        {
            OnConnection = hello =>
                ValueTask.FromResult(
                    new SslServerAuthenticationOptions { ServerCertificate = certificateFor(hello.ClientHelloInfo.ServerName) }
                ),
        };
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(address, listen =>
            {
                listen.Protocols = HttpProtocols.Http2;
                listen.UseHttps(handshake);
            }));
        return builder.Build();
    }

    private static PortGate CreateGate(Func<FleetData> fleet)
    {
        using var authority = ClusterCertificateAuthority.Create("fleet");
        return new PortGate(new LinkAuthority([authority.Certificate]), [Member.Address], fleet);
    }

    private static async Task<bool> AnswersAsync(IPEndPoint port, string serverName)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(port);
        await using var tls = new SslStream(client.GetStream());
        try
        {
            // The system does not trust the fleet's CA, so an answer ends in an AuthenticationException, as does a TLS alert.
            await tls.AuthenticateAsClientAsync(serverName);
            return true;
        }
        catch (AuthenticationException)
        {
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
