using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Features.Health.Checks;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Tests.Orchestrator.Users;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>Links from an earlier config against a real engine.</summary>
[Slow]
public sealed class HeldLinkCheckTests
{
    [Test]
    public async Task A_link_passes_only_if_the_engine_accepts_it([Values] bool isXray)
    {
        await using var engine = new CheckedEngine(Installed.Require(isXray));
        JsonObject stream = engine.Tls();
        (stream["network"], stream["wsSettings"]) = ("ws", new JsonObject { ["path"] = "/kept" });
        JsonObject inbound = CheckedEngine.Inbound("ws", stream: stream);
        await engine.StartAsync([inbound]);
        var link = new ClientServer
        {
            Title = "kept",
            Protocol = "vless",
            Host = "127.0.0.1",
            Port = (int)inbound["port"]!,
            Id = engine.User,
            Network = "ws",
            Path = "/kept",
            Security = "tls",
            ServerName = SiteCertificate.Domain,
            Alpn = ["http/1.1"],
        };

        await ExpectAsync(engine, link, link with { Title = "moved", Path = "/old" });
    }

    [Test]
    public async Task A_Hysteria2_link_passes_only_with_the_obfuscation_of_the_engine()
    {
        await using var engine = new CheckedEngine(Installed.Require(true));
        JsonObject inbound = engine.Hysteria(HysteriaInbound.Salamander);
        var user = new FleetUser
        {
            Name = "",
            Number = 1,
            Id = engine.User,
        };
        JsonObject root = new() { ["inbounds"] = new JsonArray(inbound.DeepClone()) };
        ClientServer link = ClientServer.In(root, user, "127.0.0.1", SiteCertificate.Domain, "kept").Single();
        await engine.StartAsync([inbound]);

        await ExpectAsync(engine, link, link with { Title = "moved", SalamanderPassword = "an old one" });
    }

    private static async Task ExpectAsync(CheckedEngine engine, ClientServer kept, ClientServer moved)
    {
        using var folder = new TempDirectory();
        using var launcher = new ChildLauncher();
        var check = new HeldLinkCheck(
            new CheckSite(SiteCertificate.Domain, [engine.Target()]),
            new CheckOptions(),
            new VpnSite("n1", System.Net.IPAddress.Loopback, folder.Path, folder.Path, []),
            engine,
            new RunningConfiguration(engine.Host),
            launcher,
            TimeProvider.System,
            NullLogger<CheckClient>.Instance
        );

        // A loaded machine may cause a timeout.
        await Eventually.ReadsAsync(
            async () => string.Join('|', (await check.RunAsync([kept, moved], CancellationToken.None)).Select(result => result.Failure)),
            failures => failures == "|the link that users hold for moved loads no page",
            "only the moved link fails"
        );
    }
}
