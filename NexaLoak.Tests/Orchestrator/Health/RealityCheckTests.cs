using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;
using static NexaLoak.Tests.Orchestrator.Health.CheckedEngine;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>The check against REALITY, which only Xray has.</summary>
[Slow]
public sealed class RealityCheckTests
{
    [Test]
    public async Task A_lost_REALITY_target_fails_the_handshake_and_is_named()
    {
        await using var engine = new CheckedEngine(Installed.Require(isXray: true));
        int port = Alone.FreePort();
        using X509Certificate2 certificate = SelfSigned.Create("www.example.com");
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder
            .WebHost.UseKestrelCore()
            .UseKestrelHttpsConfiguration()
            .ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, port, listen => listen.UseHttps(certificate)));
        await using WebApplication site = builder.Build();
        await site.StartAsync();
        JsonObject vision = Inbound("vision", stream: Reality("raw"));
        vision["settings"]!["clients"]![0]!["flow"] = "xtls-rprx-vision";
        await engine.StartAsync([vision, Inbound("xhttp", stream: Reality("xhttp"))]);
        await engine.ExpectAsync(engine.Target(), "vision None", "xhttp None");

        await site.StopAsync();
        IReadOnlyList<CheckResult> results = await engine.ExpectAsync(engine.Target(), "vision Handshake", "xhttp Handshake");
        Assert.That(results[0].Detail, Does.EndWith($"REALITY target 127.0.0.1:{port}"));

        JsonNode Reality(string network) =>
            JsonNode.Parse(
                $$"""
                { "network": "{{network}}", "security": "reality", "xhttpSettings": { "path": "/x" }, "realitySettings": {
                  "target": "127.0.0.1:{{port}}", "serverNames": ["www.example.com"], "shortIds": ["6ba8"],
                  "privateKey": "MPO3GdebWwoR4eyk60y-BE0eH8b6_tKPBKgO9QucVXc" } }
                """
            )!;
    }
}
