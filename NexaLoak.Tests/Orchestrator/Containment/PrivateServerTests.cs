using System.Net;
using System.Net.NetworkInformation;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using NexaLoak.Orchestrator.Xray.Presets;
using NexaLoak.Tests.Orchestrator.ControlChannel;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Containment;

/// <summary>What a scanner sees of a private server with Xray and REALITY. n1 votes, and n2 is the only exit node that runs.</summary>
[Platform("Linux")]
[Parallelizable]
[Nightly]
internal sealed class PrivateServerTests
{
    private const string Domain = "vpn.example.com";
    private const string Target = "www.example.net";

    [Test]
    public async Task No_port_shows_the_domain_or_its_certificate()
    {
        Prerequisites.Program("xray");
        using X509Certificate2 certificate = SelfSigned.Create(Target);
        int targetPort = Alone.FreePort();
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder
            .WebHost.UseKestrelCore()
            .UseKestrelHttpsConfiguration()
            .ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, targetPort, listen => listen.UseHttps(certificate)));
        await using WebApplication target = builder.Build();
        await target.StartAsync();
        await using GrowingFleet fleet = await GrowingFleet.StartAsync(runsXray: true);
        await ConfigureAsync(fleet, targetPort);
        await fleet.AddAsync(2);
        foreach (int number in (int[])[3, 4, 5])
        {
            (await fleet.JoinAsync(await fleet.CommandAsync(1, "join-token"), number)).Require();
        }

        await Eventually.ReadsAsync(() => ScanAsync(fleet, 2), seen => Shows(seen, Domain), "without the mode, a scan finds the domain");

        await fleet.CommandAsync(1, "containment", "enable");

        // The target's certificate proves that the scan has reached the engine.
        await Eventually.ReadsAsync(
            () => ScanAsync(fleet, 2),
            seen => Shows(seen, Target) && !Shows(seen, Domain),
            "n2 shows only the REALITY target"
        );
        await Eventually.ReadsAsync(() => ScanAsync(fleet, 1), seen => Shows(seen, Domain), "the voter still serves the domain");

        // The engine may be restarting with its private config. The first scan that sees either name decides.
        string last = await Eventually.ReadsAsync(
            () => ScanAsync(fleet, 2),
            seen => Shows(seen, Target) || Shows(seen, Domain),
            "n2 answers"
        );
        Assert.That(last, Does.Contain(Target).And.Not.Contain(Domain));
    }

    private static bool Shows(string seen, string name) => seen.Contains(name, StringComparison.Ordinal);

    private static async Task ConfigureAsync(GrowingFleet fleet, int targetPort)
    {
        string certificate = Path.Combine(fleet.Root, "site.pem");
        await File.WriteAllTextAsync(certificate, SelfSigned.Pem(Domain, Domain));
        await fleet.CommandAsync(1, "secrets", "set", "domain-tls", "--file", certificate);

        // All servers share one machine, so each listens on its own address.
        var options = new RealityOptions($"127.0.0.1:{targetPort}", [Target], ["0123"], "/first", "1.0.0");
        JsonNode config = JsonNode.Parse(PresetTemplates.Reality([], options, vpnPort: 0))!;
        config["inbounds"]![0]!["listen"] = "${address}";
        config["nexaloak"] = JsonNode.Parse($$"""{ "site": { "port": {{Alone.FreePort()}}, "listen": "${address}" } }""");
        string file = Path.Combine(fleet.Root, "service.json");
        await File.WriteAllTextAsync(file, config.ToJsonString());
        await fleet.CommandAsync(1, "vpn", "set", file);
    }

    // The certificates that a server's open ports present for the domain, for the target, and without a name.
    private static async Task<string> ScanAsync(GrowingFleet fleet, int number)
    {
        IEnumerable<Task<string>> handshakes =
            from port in IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners()
            where port.Address.Equals(fleet.AddressOf(number))
            from name in (string[])[Domain, Target, ""]
            select ReadCertificateAsync(port, name);
        return string.Join('\n', await Task.WhenAll(handshakes));
    }

    private static async Task<string> ReadCertificateAsync(IPEndPoint port, string name)
    {
        string seen = "";
        using var client = new TcpClient();
        using var timeout = new CancellationTokenSource(Eventually.Limit);
        try
        {
            await client.ConnectAsync(port, timeout.Token);
            await using var tls = new SslStream(client.GetStream());
            await tls.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions { TargetHost = name, RemoteCertificateValidationCallback = Record },
                timeout.Token
            );
        }
        catch (Exception error) when (error is SocketException or IOException or AuthenticationException)
        {
            // Every handshake fails: the port is closed or speaks no TLS, or its certificate was recorded and refused.
        }

        return seen;

        bool Record(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
        {
            seen = Encoding.ASCII.GetString(certificate?.GetRawCertData() ?? []);
            return false;
        }
    }
}
