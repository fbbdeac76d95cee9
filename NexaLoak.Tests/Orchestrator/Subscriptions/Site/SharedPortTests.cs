using System.Net;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features.Subscriptions.Site;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Xray.Server;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions.Site;

/// <summary>Who answers on a port where REALITY imitates a third party.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class SharedPortTests
{
    private const string Own = SiteCertificate.Domain;
    private const string Third = "www.example.org";
    private const string Stranger = "192.0.2.7";
    private const string ThisServer = "203.0.113.1";

    [TestCase(Own, false, Stranger, Own)]
    [TestCase("DE.vpn.example.com", false, Stranger, Own)]
    [TestCase(AdminVisitor.Name, false, Stranger, AdminVisitor.Name)]
    [TestCase(Third, false, Stranger, Third)]
    [TestCase("myvpn.example.com", false, Stranger, Third)]
    [TestCase("", false, Stranger, Third)]
    [TestCase(Own, true, Stranger, Third)]
    [TestCase(Own, true, ThisServer, Own)]
    public async Task The_name_decides_and_a_private_server_answers_only_itself(string name, bool isHidden, string visitor, string shown)
    {
        using var files = new SiteFiles();
        files.Names = files.Names with { IsHidden = isHidden };
        var admin = new AdminSiteSettings(AdminVisitor.Name, "secret", SelfSigned.Pem(AdminVisitor.Name, AdminVisitor.Name), "", []);
        await File.WriteAllTextAsync(AdminSiteSettings.FileIn(files.Server.RuntimeDirectory), admin.ToJson());
        using X509Certificate2 certificate = SelfSigned.Create(Third);
        int port = Alone.FreePort();
        await using WebApplication third = await StartThirdPartyAsync(port, certificate);
        string config = files.Merge(inbound: Inbound($"\"target\": \"localhost:{port}\"")).ToJsonString();
        await using WebApplication site = SiteServer.Build(SiteSettings.In(config)!, _ => { });
        await site.StartAsync();

        await using var tls = new SslStream(await SiteFiles.ConnectAsync(files.Server.SiteSocket, visitor));
        var options = new SslClientAuthenticationOptions
        {
            TargetHost = name,
            RemoteCertificateValidationCallback = (_, presented, _, _) => presented is not null,
        };
        await tls.AuthenticateAsClientAsync(options).WaitAsync(Eventually.Limit);
        await tls.WriteAsync("GET / HTTP/1.0\r\n\r\n"u8.ToArray());
        using var reader = new StreamReader(tls);

        Assert.That(tls.RemoteCertificate!.Subject, Is.EqualTo($"CN={shown}"));
        Assert.That(await reader.ReadToEndAsync().WaitAsync(Eventually.Limit), Does.StartWith("HTTP/1.1 "));
    }

    [TestCase("\"target\": 8443")]
    [TestCase("\"target\": \"@socket\"")]
    [TestCase("\"target\": \"www.example.org:443\", \"xver\": 1")]
    public void A_target_that_the_site_cannot_stand_in_for_is_refused(string reality)
    {
        using var files = new SiteFiles();
        Assert.That(() => files.Merge(inbound: Inbound(reality)), Throws.TypeOf<OperatorException>().With.Message.Contains("HOST:PORT"));
    }

    [Test]
    public void The_name_is_found_however_the_hello_is_split_into_records([Values(1, 7, 1_000)] int size)
    {
        byte[] extensions = [0, 21, 0, 2, 0, 0, 0, 0, 0, 10, 0, 8, 0, 0, 5, .. "a.org"u8];
        byte[] body = [.. new byte[34], 0, 0, 2, 0x13, 1, 1, 0, 0, (byte)extensions.Length, .. extensions];
        byte[] message = [1, 0, 0, (byte)body.Length, .. body];
        byte[] sent = [.. message.Chunk(size).SelectMany(part => (byte[])[22, 3, 1, 0, (byte)part.Length, .. part])];

        Assert.That(ClientHello.ServerName(sent), Is.EqualTo("a.org"));
        Assert.That(Enumerable.Range(0, sent.Length).Select(length => ClientHello.ServerName(sent.AsSpan(0, length))), Is.All.Null);
        Assert.That(ClientHello.ServerName("GET / HTTP/1.1"u8), Is.Empty);
        for (int damaged = 0; damaged < sent.Length; damaged++)
        {
            byte[] other = [.. sent[..damaged], 0xFF, .. sent[(damaged + 1)..]];
            Assert.That(() => ClientHello.ServerName(other), Throws.Nothing);
        }
    }

    /// <summary>A web server on loopback that answers every request with status 404.</summary>
    public static async Task<WebApplication> StartThirdPartyAsync(int port, X509Certificate2 certificate)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder
            .WebHost.UseKestrelCore()
            .UseKestrelHttpsConfiguration()
            .ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, port, listen => listen.UseHttps(certificate)));
        WebApplication server = builder.Build();
        await server.StartAsync();
        return server;
    }

    private static string Inbound(string reality) =>
        $$"""
            { "port": 443, "nexaloak": { "site": true }, "streamSettings": { "security": "reality", "realitySettings": { {{reality}} } } }
            """;
}
