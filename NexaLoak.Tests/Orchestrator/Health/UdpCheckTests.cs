using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Health.Checks;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;
using NexaLoak.Tests.Orchestrator.Users;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>The check of inbounds with TLS over UDP, against a real Xray.</summary>
[Slow]
public sealed class UdpCheckTests
{
    [Test]
    public async Task Hysteria2_and_HTTP3_are_checked_with_their_certificates()
    {
        await using var engine = new CheckedEngine(Installed.Require(true));
        JsonObject masked = engine.Hysteria(HysteriaInbound.Salamander, endsInDays: -1);
        masked["tag"] = "masked";
        JsonObject http3 = engine.Tls();
        (http3["network"], http3["tlsSettings"]!["alpn"]) = ("xhttp", new JsonArray("h3"));
        await engine.StartAsync([engine.Hysteria(), masked, CheckedEngine.Inbound("h3", stream: http3)]);

        IReadOnlyList<CheckResult> results = await engine.ExpectAsync(engine.Target(), "hy2 None", "masked None", "h3 None");

        Assert.That(
            results.Where(result => result.Target == CheckResult.Certificate).Select(result => (result.Inbound, result.ExpiredUnixMs > 0)),
            Is.EqualTo([("hy2", false), ("masked", true), ("h3", false)])
        );
    }

    [Test]
    public async Task A_certificate_file_that_the_engine_has_not_reloaded_fails_no_request()
    {
        await using var engine = new CheckedEngine(Installed.Require(true));
        JsonObject inbound = engine.Hysteria();
        await engine.StartAsync([inbound]);
        EndToEndCheck check = engine.Check(engine.Target());
        await PassesAsync();

        string file = CertificateItems.Of(new Inbound(inbound))[0].Text("certificateFile")!;
        await File.WriteAllTextAsync(file, SelfSigned.Pem(SiteCertificate.Domain));

        await PassesAsync();

        // A loaded machine may cause a timeout.
        Task PassesAsync() =>
            Eventually.HoldsAsync(
                async () =>
                    (await check.RunRoundAsync(CancellationToken.None)).Results.Any(result =>
                        result is { IsRequest: true, IsFailure: false }
                    ),
                "the request passes"
            );
    }

    [Test]
    public async Task Hysteria2_does_not_lead_to_a_private_address()
    {
        await using var engine = new CheckedEngine(Installed.Require(true)) { Inside = InsideAddresses.With([]) };
        await engine.StartAsync([engine.Hysteria()]);

        await engine.ExpectAsync(engine.Target(), "hy2 Egress");

        Assert.That(engine.Requests, Is.Zero);
    }

    [Test]
    public void A_Hysteria2_inbound_with_one_shared_password_gets_no_check_user()
    {
        JsonObject root = JsonNode.Parse("""{ "inbounds": [{ "protocol": "hysteria", "settings": { "version": 2 } }] }""")!.AsObject();

        CheckAccess.Add(root, "user");

        Assert.That(root["inbounds"]![0]!["settings"]!.ToJsonString(), Is.EqualTo("""{"version":2}"""));
    }
}
