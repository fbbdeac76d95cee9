using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Features.Health.Checks;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Server;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;
using static NexaLoak.Tests.Orchestrator.Health.CheckedEngine;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>The check against a real engine.</summary>
[Slow]
[TestFixtureSource(nameof(Engines))]
public sealed class EndToEndCheckTests(bool isXray)
{
    private static readonly TestFixtureData[] Engines =
    [
        new TestFixtureData(false).SetArgDisplayNames("v2ray"),
        new TestFixtureData(true).SetArgDisplayNames("xray"),
    ];

    [Test]
    public async Task Every_kind_of_inbound_is_checked_or_shown_as_unchecked()
    {
        await using var engine = new CheckedEngine(Installed.Require(isXray));
        JsonObject own = Inbound("own-users");
        own["settings"]!["clients"]![0]!["id"] = V2Ray.User;
        JsonObject inner = Inbound(
            "behind-fallback",
            "vmess",
            JsonNode.Parse(
                """
                { "network": "ws", "wsSettings": { "path": "/inner", "acceptProxyProtocol": true } }
                """
            )
        );
        JsonObject tls = Inbound("tls", stream: engine.Tls());
        tls["settings"]!["fallbacks"] = JsonNode.Parse($$"""[{ "dest": 1 }, { "path": "/inner", "dest": {{inner["port"]}}, "xver": 1 }]""");
        JsonObject shadowsocks = Inbound("shadowsocks", "shadowsocks");
        shadowsocks["settings"] = new JsonObject { ["method"] = "aes-128-gcm", ["password"] = "a password" };
        JsonObject socks = Inbound("socks", "socks");
        socks["settings"] = new JsonObject();
        await engine.StartAsync([
            tls,
            inner,
            own,
            Inbound("vmess", "vmess"),
            Inbound("trojan", "trojan", engine.Tls()),
            shadowsocks,
            socks,
        ]);

        await engine.ExpectAsync(
            engine.Target(),
            "tls None",
            "behind-fallback None",
            "own-users None",
            "vmess None",
            "trojan None",
            "shadowsocks None",
            "socks Unchecked"
        );

        IReadOnlyList<EndToEndResult> results = await engine.Check(engine.Target()).RunAsync(CancellationToken.None);
        Assert.That(results.Select(result => result.Inbound), Does.Contain("vmess").And.Not.Contain("socks"));
    }

    [TestCase("""{ "protocol": "blackhole" }""", "Egress")]
    [TestCase("""{ "protocol": "blackhole", "settings": { "response": { "type": "http" } } }""", "Response")]
    public async Task The_check_takes_the_routes_of_a_user(string firstOutbound, string stage)
    {
        await using var engine = new CheckedEngine(Installed.Require(isXray));
        await engine.StartAsync([Inbound("users")], firstOutbound);
        await engine.ExpectAsync(engine.Target(), $"users {stage}");
        Assert.That(engine.Requests, Is.Zero);
    }

    [Test]
    public async Task The_check_user_cannot_reach_a_private_address()
    {
        await using var engine = new CheckedEngine(Installed.Require(isXray)) { Inside = InsideAddresses.With([]) };
        await engine.StartAsync([Inbound("users")]);
        await engine.ExpectAsync(engine.Target(), "users Egress");
        Assert.That(engine.Requests, Is.Zero);
    }

    [TestCase(false, "target.test does not resolve")]
    [TestCase(true, "the engine reaches target.test by its address, but not by its name")]
    public async Task A_broken_resolver_fails_the_DNS_stage(bool systemResolves, string detail)
    {
        await using var engine = new CheckedEngine(Installed.Require(isXray)) { Resolved = systemResolves ? IPAddress.Loopback : null };
        await engine.StartAsync([Inbound("users")]);
        Assert.That((await engine.ExpectAsync(engine.Target("target.test"), "users Dns")).Single().Detail, Is.EqualTo(detail));
    }

    [Test]
    public async Task Response_authentication_and_handshake_are_told_apart()
    {
        await using var engine = new CheckedEngine(Installed.Require(isXray));
        JsonObject inbound = Inbound("users", "trojan");
        await engine.StartAsync([inbound]);
        await engine.ExpectAsync(engine.Target(status: 503), "users Response");

        string running = await File.ReadAllTextAsync(engine.Host.File);
        await File.WriteAllTextAsync(engine.Host.File, running.Replace("\"trojan\"", "\"vless\"").Replace("\"password\"", "\"id\""));
        await engine.ExpectAsync(engine.Target(), "users Authentication");

        await engine.StopAsync();
        await engine.ExpectAsync(engine.Target(), "users Handshake");
    }

    [TestCase(SiteCertificate.Domain, 1, "")]
    [TestCase("other.example.org", 1, "the certificate is not for vpn.example.com")]
    [TestCase(SiteCertificate.Domain, -1, "the certificate expired")]
    public async Task A_self_signed_certificate_is_validated_but_only_advisory(string name, int endsInDays, string detail)
    {
        await using var engine = new CheckedEngine(Installed.Require(isXray));
        await engine.StartAsync([Inbound("users", stream: engine.Tls(name, endsInDays))]);
        IReadOnlyList<CheckResult> results = await engine.ExpectAsync(engine.Target(), "users None");

        CheckResult certificate = results.Single(result => result.Target == CheckResult.Certificate);
        Assert.That(certificate.IsFailure, Is.EqualTo(detail.Length > 0));
        Assert.That(certificate.Detail, Does.StartWith(detail));
        Assert.That(results.Single(result => result.Target == CheckResult.Trust).Stage, Is.EqualTo(CheckStage.Certificate));
        Assert.That(results.Where(result => result.IsFailure).Select(result => result.IsAdvisory), Is.All.True);
    }

    [TestCase(false)]
    [TestCase(true)]
    public async Task The_failure_of_a_reserve_is_advisory_unless_all_inbounds_are_reserves(bool areAllReserves)
    {
        await using var engine = new CheckedEngine(Installed.Require(isXray));
        (JsonObject main, JsonObject reserve) = (Inbound("main"), Inbound("reserve"));
        main["nexaloak"] = new JsonObject { ["reserve"] = areAllReserves };
        reserve["nexaloak"] = new JsonObject { ["reserve"] = true };
        await engine.StartAsync([main, reserve]);
        await engine.ExpectAsync(engine.Target(), "main None", "reserve None");

        await engine.StopAsync();
        IReadOnlyList<CheckResult> results = await engine.ExpectAsync(engine.Target(), "main Handshake", "reserve Handshake");

        Assert.That(results.Select(result => result.IsAdvisory), Is.EqualTo([false, !areAllReserves]));
    }

    [Test]
    public async Task A_hung_engine_is_restarted()
    {
        await using var engine = new CheckedEngine(Installed.Require(isXray));
        await engine.StartAsync([Inbound("users")]);
        EngineSupervisor supervisor = engine.Supervisor();
        EngineWatchdog watchdog = engine.Watchdog(
            supervisor,
            new CheckOptions { Interval = TimeSpan.FromMilliseconds(50), RequestTimeout = TimeSpan.FromSeconds(1) }
        );
        await using RunningWork supervising = RunningWork.Start(supervisor),
            watching = RunningWork.Start(watchdog);
        await Eventually.Holds(() => watchdog.Result is { IsFailure: false }, "the engine answers");
        Assert.That(engine.Host.Starts, Is.Empty);

        await ProgramRun.SignalAsync(engine.Pid, "STOP");
        await Eventually.Holds(() => engine.Host.Starts.Count == 1, "the engine is restarted");
        Assert.That(watchdog.Result!.Stage, Is.EqualTo(CheckStage.Engine));
    }
}
