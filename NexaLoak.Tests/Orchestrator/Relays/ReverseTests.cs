using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Google.Protobuf;
using NexaLoak.Orchestrator.Features.Relays;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Relays;

/// <summary>A relay that the exit opens itself, with a real engine at both ends.</summary>
[Slow]
public sealed class ReverseTests
{
    private static readonly byte[] Question = Encoding.ASCII.GetBytes("Who is there?");
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    [Test]
    public async Task What_comes_to_the_entrys_port_reaches_the_exits_by_TCP_and_UDP_and_no_other_port_does([Values] bool isXray)
    {
        Engine engine = Installed.Require(isXray);
        using var stream = new TcpListener(IPAddress.Loopback, 0);
        stream.Start();
        int target = ((IPEndPoint)stream.LocalEndpoint).Port;
        using var datagram = new UdpClient(new IPEndPoint(IPAddress.Loopback, target));
        using var inside = new TcpListener(IPAddress.Loopback, 0);
        inside.Start();
        _ = EchoAsync(stream);
        _ = EchoAsync(inside);
        _ = EchoAsync(datagram);
        IReadOnlyList<int> ports = FreePorts.Find([IPAddress.Any], count: 3);
        var relay = new Relay
        {
            Number = 1,
            Entry = "n1",
            Exit = "n2",
            EntryAddress = "127.0.0.1",
            ExitAddress = "10.77.0.2",
            IsReverse = true,
            Ports = [new RelayPort(target, ports[0])],
            JoinPort = ports[1],
            Secret = ByteString.CopyFrom(RandomNumberGenerator.GetBytes(32)),
            SinceUnixMs = 0,
        };

        // An entry in somebody else's hands asks for more than it was offered.
        Relay greedy = relay with { Ports = [.. relay.Ports, new RelayPort(((IPEndPoint)inside.LocalEndpoint).Port, ports[2])] };
        using var folder = new TempDirectory();
        using var launcher = new ChildLauncher();
        await using ChildProcess entry = await StartAsync(
            launcher, engine, folder.Path, "entry", RelayConfiguration.OfEntry(greedy, RelayKeys.Of(relay, isXray), isXray));
        await using ChildProcess exit = await StartAsync(
            launcher, engine, folder.Path, "exit", RelayConfiguration.OfExit(relay, RelayKeys.Of(relay, isXray), isXray));

        await Eventually.HoldsAsync(() => AnswersByTcpAsync(ports[0]), $"a connection gets through; {string.Join('\n', entry.LastLines.Concat(exit.LastLines))}");
        await Eventually.HoldsAsync(() => AnswersByUdpAsync(ports[0]), "a datagram gets through");
        Assert.That(await AnswersByTcpAsync(ports[2]), Is.False, "a port that the exit does not offer");

    }

    /// <summary>What Xray 26.7.28 has carried connections with, for machines that lack it.</summary>
    [Test]
    public void Xray_gets_a_user_who_leads_back()
    {
        var relay = new Relay
        {
            Number = 1, Entry = "n1", Exit = "n2", EntryAddress = "203.0.113.7", ExitAddress = "10.77.0.2", IsReverse = true, Ports = [new RelayPort(443, 20_000)], JoinPort = 20_001, Secret = ByteString.CopyFrom(new byte[32]), SinceUnixMs = 0,
        };
        using var certificate = X509Certificate2.CreateFromPem(RelayKeys.Of(relay, isXray: true).Certificate, RelayKeys.Of(relay, true).Key);
        Assert.That(certificate.GetECDsaPublicKey()?.KeySize, Is.EqualTo(256), "a browser's handshake offers no Ed25519");
        Assert.That(RelayKeys.Of(relay with { Number = 2 }, isXray: true), Is.EqualTo(RelayKeys.Of(relay, isXray: true)), "both ends agree");
        var keys = new RelayKeys(Guid.Empty, "certificate", "key");

        Assert.That(RelayConfiguration.OfEntry(relay, keys, isXray: true).ToJsonString(), Is.EqualTo(
            """{"log":{"loglevel":"warning"},"inbounds":[{"tag":"join","port":20001,"protocol":"vless","settings":{"clients":[{"id":"00000000-0000-0000-0000-000000000000","reverse":{"tag":"back"}}],"decryption":"none"},"streamSettings":{"network":"tcp","security":"tls","tlsSettings":{"serverName":"","disableSystemRoot":true,"certificates":[{"certificate":["certificate"],"key":["key"]}]}}},{"tag":"outside0","port":20000,"protocol":"dokodemo-door","settings":{"address":"127.0.0.1","port":443,"network":"tcp,udp"}}],"outbounds":[{"tag":"nowhere","protocol":"blackhole"}],"routing":{"rules":[{"type":"field","inboundTag":["outside0"],"outboundTag":"back"}]}}"""));
        Assert.That(RelayConfiguration.OfExit(relay, keys, isXray: true).ToJsonString(), Is.EqualTo(
            """{"log":{"loglevel":"warning"},"outbounds":[{"tag":"nowhere","protocol":"blackhole"},{"tag":"join","protocol":"vless","settings":{"address":"203.0.113.7","port":20001,"id":"00000000-0000-0000-0000-000000000000","encryption":"none","reverse":{"tag":"back"}},"streamSettings":{"network":"tcp","security":"tls","tlsSettings":{"serverName":"203.0.113.7","disableSystemRoot":true,"certificates":[{"usage":"verify","certificate":["certificate"]}]},"sockopt":{"tcpKeepAliveIdle":15,"tcpKeepAliveInterval":15}}},{"tag":"here","protocol":"freedom","settings":{"finalRules":[{"action":"allow"}]}}],"routing":{"rules":[{"type":"field","inboundTag":["back"],"ip":["127.0.0.1"],"port":"443","outboundTag":"here"}]}}"""));
    }

    private static async Task<ChildProcess> StartAsync(
        ChildLauncher launcher, Engine engine, string folder, string name, JsonObject configuration)
    {
        string file = Path.Combine(folder, $"{name}.json");
        await File.WriteAllTextAsync(file, configuration.ToJsonString());
        return await launcher.StartAsync(name, engine.Run(file));
    }

    private static async Task<bool> AnswersByTcpAsync(int port)
    {
        using var patience = new CancellationTokenSource(Patience);
        using var client = new TcpClient();
        try
        {
            await client.ConnectAsync(IPAddress.Loopback, port, patience.Token);
            await client.GetStream().WriteAsync(Question, patience.Token);
            byte[] answer = new byte[Question.Length];
            await client.GetStream().ReadExactlyAsync(answer, patience.Token);
            return answer.AsSpan().SequenceEqual(Question);
        }
        catch (Exception error) when (error is IOException or SocketException or OperationCanceledException)
        {
            return false;
        }
    }

    private static async Task<bool> AnswersByUdpAsync(int port)
    {
        using var patience = new CancellationTokenSource(Patience);
        using var client = new UdpClient();
        client.Connect(IPAddress.Loopback, port);
        try
        {
            await client.SendAsync(Question, patience.Token);
            return (await client.ReceiveAsync(patience.Token)).Buffer.AsSpan().SequenceEqual(Question);
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            return false;
        }
    }

    private static async Task EchoAsync(TcpListener listener)
    {
        while (true)
        {
            using TcpClient client = await listener.AcceptTcpClientAsync();
            byte[] question = new byte[Question.Length];
            await client.GetStream().ReadAtLeastAsync(question, question.Length, throwOnEndOfStream: false);
            await client.GetStream().WriteAsync(question);
        }
    }

    private static async Task EchoAsync(UdpClient socket)
    {
        while (true)
        {
            UdpReceiveResult question = await socket.ReceiveAsync();
            await socket.SendAsync(question.Buffer, question.RemoteEndPoint);
        }
    }
}
