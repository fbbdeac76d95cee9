using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Features.Health.Checks;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Processes;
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
        using var folder = new TempDirectory();
        using var launcher = new ChildLauncher();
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
        var check = new HeldLinkCheck(
            new CheckSite(SiteCertificate.Domain, [engine.Target()]),
            new CheckOptions(),
            new VpnSite("n1", System.Net.IPAddress.Loopback, folder.Path, folder.Path, []),
            engine,
            launcher,
            TimeProvider.System,
            NullLogger<CheckClient>.Instance
        );

        // A loaded machine may cause a timeout.
        await Eventually.ReadsAsync(
            async () =>
                string.Join(
                    '|',
                    (await check.RunAsync([link, link with { Title = "moved", Path = "/old" }], CancellationToken.None)).Select(result =>
                        result.Failure
                    )
                ),
            failures => failures == "|the link that users hold for moved loads no page",
            "only the moved link fails"
        );
    }
}
