using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Health;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>The probe against the ports of a real Xray.</summary>
[Long]
[Parallelizable]
internal sealed class ReserveProbeTests
{
    private const string Password = "0123456789";

    [Test]
    public async Task A_port_answers_while_the_engine_runs_and_the_password_is_right()
    {
        await using var engine = new CheckedEngine(Installed.Require(true));
        JsonObject stream = engine.Tls();
        (stream["network"], stream["hysteriaSettings"]) = ("hysteria", new JsonObject { ["version"] = 2 });
        stream["tlsSettings"]!["alpn"] = new JsonArray("h3");
        stream["finalmask"] = JsonNode.Parse($$"""{ "udp": [{ "type": "salamander", "settings": { "password": "{{Password}}" } }] }""");
        JsonObject udp = CheckedEngine.Inbound("udp", "hysteria", stream);
        udp["settings"] = JsonNode.Parse("""{ "version": 2, "clients": [{ "auth": "${user}" }] }""");
        JsonObject tcp = CheckedEngine.Inbound("tcp");
        await engine.StartAsync([udp, tcp]);

        Assert.That(await AskAsync(tcp, "tcp", ""), Is.True);
        Assert.That(await AskAsync(udp, "hysteria", Password), Is.True);
        Assert.That(await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => AskAsync(udp, "hysteria", "another"))), Is.All.False);
        await engine.StopAsync();
        Assert.That(await AskAsync(tcp, "tcp", ""), Is.False);
        Assert.That(await AskAsync(udp, "hysteria", Password), Is.False);
    }

    private static Task<bool> AskAsync(JsonObject inbound, string network, string password)
    {
        var entry = new ClientServer
        {
            Title = "",
            Protocol = "",
            Host = "",
            Id = "",
            Port = (int)inbound["port"]!,
            Network = network,
            SalamanderPassword = password,
        };
        return new ReserveProbe(TimeProvider.System).AnswersAsync(IPAddress.Loopback, entry, CancellationToken.None);
    }
}
