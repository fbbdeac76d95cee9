using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Presets;
using NexaLoak.Orchestrator.Xray.Server;
using NexaLoak.Tests.Orchestrator.Secrets;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Presets;

/// <summary>The presets' rules in a real engine. What passes them is redirected to a local server, which answers.</summary>
[Platform("Linux")]
[Parallelizable(ParallelScope.All)]
[Slow]
public sealed class PresetRuleTests
{
    private const string Destination = "site.test";
    private const string Mail = "EHLO client.test, and enough bytes to tell the protocol\r\n";
    private const string BitTorrent = "\u0013BitTorrent protocol, and the rest of the handshake";

    [Test]
    public async Task Port_25_and_BitTorrent_are_blocked_and_other_traffic_passes([Values("v2ray", "xray")] string name)
    {
        string program = Prerequisites.Program(name);

        using var folder = new TempDirectory();
        using var target = new TcpListener(IPAddress.Loopback, 0);
        using var launcher = new ChildLauncher();
        using var end = new CancellationTokenSource(Eventually.Limit);
        target.Start();
        Task serving = ServeAsync(target, end.Token);
        int port = Alone.FreePort();
        string pem = TestCertificates.Create(TestCertificates.Domain);
        Engine engine =
            name == "xray" ? new(program, EngineKind.Xray, new Version(26, 5)) : new(program, EngineKind.V2Ray, new Version(4, 34));
        await using ChildProcess process = await launcher.StartAsync(
            "engine",
            engine.Run(WriteConfig(folder.Path, pem, port, target, engine.Kind))
        );
        await Eventually.Holds(
            () => process.LastLines.Any(line => line.EndsWith(" started", StringComparison.Ordinal)),
            "the engine starts"
        );

        Assert.That(await IsAnsweredAsync(port, pem, 587, Mail, end.Token), "mail submission");
        Assert.That(await IsAnsweredAsync(port, pem, 25, Mail, end.Token), Is.False, "port 25");

        // An engine that stalls for 200 ms routes a connection without knowing its protocol.
        await Eventually.HoldsAsync(async () => !await IsAnsweredAsync(port, pem, 587, BitTorrent, end.Token), "BitTorrent is blocked");

        await end.CancelAsync();
        await Assert.ThatAsync(() => serving, Throws.InstanceOf<OperationCanceledException>());
    }

    private static string WriteConfig(string folder, string pem, int port, TcpListener target, EngineKind kind)
    {
        string certificate = Path.Combine(folder, "tls.pem");
        File.WriteAllText(certificate, pem);
        JsonObject root = OperatorDocument.Parse(PresetTemplates.Tls([]), "the preset").ToJson();
        root["inbounds"]![0]!["settings"]!.AsObject().Remove("fallbacks");
        Placeholders.Fill(root, name => name == "tls" ? certificate
            : name == "user" ? V2Ray.User
            : $"{port}");
        Sniffing.Adapt(root, kind);
        root["inbounds"]![0]!["listen"] = "127.0.0.1";
        root["outbounds"]![0]!["settings"] = JsonNode.Parse(
            $$"""{ "redirect": "{{target.LocalEndpoint}}", "finalRules": [{ "action": "allow" }] }"""
        );
        string file = Path.Combine(folder, "config.json");
        File.WriteAllText(file, root.ToJsonString());
        return file;
    }

    private static async Task ServeAsync(TcpListener target, CancellationToken cancellationToken)
    {
        while (true)
        {
            using Socket client = await target.AcceptSocketAsync(cancellationToken);
            await client.ReceiveAsync(new byte[256], cancellationToken);
            await client.SendAsync("!"u8.ToArray(), cancellationToken);
        }
    }

    private static async Task<bool> IsAnsweredAsync(
        int enginePort,
        string pem,
        int port,
        string payload,
        CancellationToken cancellationToken
    )
    {
        using var expected = X509Certificate2.CreateFromPem(pem);
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, enginePort, cancellationToken);
        await using var tls = new SslStream(client.GetStream(), false, (_, certificate, _, _) => expected.Equals(certificate));
        await tls.AuthenticateAsClientAsync(new SslClientAuthenticationOptions { TargetHost = TestCertificates.Domain }, cancellationToken);

        // VLESS: version, user, no add-ons, TCP, port, and a host name. The response has a header of two bytes.
        byte[] user = Guid.Parse(V2Ray.User).ToByteArray(bigEndian: true);
        byte[] request =
        [
            0,
            .. user,
            0,
            1,
            (byte)(port >> 8),
            (byte)port,
            2,
            (byte)Destination.Length,
            .. Encoding.ASCII.GetBytes(Destination + payload),
        ];
        await tls.WriteAsync(request, cancellationToken);
        return await tls.ReadAtLeastAsync(new byte[3], 3, throwOnEndOfStream: false, cancellationToken) == 3;
    }
}
