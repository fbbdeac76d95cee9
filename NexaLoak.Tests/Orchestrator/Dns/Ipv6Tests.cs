using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Demo.Emulators.Cloudflare;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Bans;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Dns;

/// <summary>Servers that have an IPv6 address too.</summary>
[Parallelizable]
[Slow]
public sealed class Ipv6Tests
{
    [TestCase("2001:DB8::2")]
    [TestCase("fe80::1")]
    [TestCase("::ffff:10.0.0.1")]
    [TestCase("10.0.0.9")]
    [TestCase("ff02::1")]
    public void Only_an_address_of_one_host_in_its_shortest_form_is_taken(string address) =>
        Assert.That(new BannedFleet().State.Send(new Command { AnnounceIpv6 = new AnnounceIpv6 { Address = address } }, 2).Accepted, Is.False);

    [Test]
    [Long]
    public async Task The_domain_names_an_IPv6_address_as_long_as_the_VPN_service_answers_there()
    {
        Prerequisites.Require(Socket.OSSupportsIPv6, "ipv6");

        await using CloudflareEmulator cloud = await Alone.StartCloudAsync();
        using var files = new FleetFiles(plan => Alone.Reaching(cloud, plan) with { VpnPort = Alone.FreePort() });
        files.Edit(root => root["ipv6"] = "::1");
        int port = (int)JsonNode.Parse(File.ReadAllText(files.Config))!["vpn"]!["port"]!;
        using var first = new TcpListener(IPAddress.Loopback, port);
        first.Start();
        using ProgramRun node = files.Serve();
        using (var second = new TcpListener(IPAddress.IPv6Loopback, port))
        {
            second.Start();
            await Eventually.Holds(() => Find("AAAA").Contains("::1"), "the domain names the address");
        }

        await Eventually.Holds(() => Find("AAAA").Length == 0, "it leaves the domain");
        Assert.That(Find("A"), Has.Length.EqualTo(1));
        Assert.That(await node.TerminateAsync(), Is.Zero);

        string[] Find(string type) => [.. cloud.Records.Where(record => record.Type == type).Select(record => record.Content)];
    }
}
