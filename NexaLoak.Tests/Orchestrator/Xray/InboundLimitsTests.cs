using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn.Running;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;
using NexaLoak.Tests.Orchestrator.Users;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Xray;

/// <summary>Which limits are reported as failing. <see cref="EngineLimitTests"/> compares such verdicts with real engines.</summary>
[Parallelizable]
public sealed class InboundLimitsTests
{
    private const string Local = "'listen': '127.0.0.1', ";
    private const string Cdn = "'nexaloak': { 'public': { 'address': 'cdn.example.com' } }, ";
    private const string Trusted = ", 'sockopt': { 'trustedXForwardedFor': ['X-Forwarded-For'] }";
    private const string All = "quota devices disconnect";

    [TestCase("Xray", "", "'security': 'reality'", "")]
    [TestCase("Xray", "", "'method': 'xhttp'", "")]
    [TestCase("V2Ray", "", "'network': 'ws'", "")]
    [TestCase("V2Ray", Cdn, "'network': 'ws'", "disconnect")]
    [TestCase("Xray", Cdn, "'network': 'websocket'", "devices")]
    [TestCase("Xray", "", "'network': 'ws'" + Trusted, "disconnect")]
    [TestCase("Xray", Local, "'network': 'splithttp'", "devices disconnect")]
    [TestCase("Xray", Local, "'network': 'grpc'" + Trusted, All)]
    [TestCase("Xray", Local, "", "devices")]
    [TestCase("Xray", Local, "'rawSettings': { 'acceptProxyProtocol': true }", "disconnect")]
    [TestCase("Xray", "'listen': '@inner', ", "'network': 'ws'", All)]
    [TestCase("Xray", "", "'network': 'xhttp', 'security': 'tls', 'tlsSettings': { 'alpn': ['h3'] }", "devices")]
    [TestCase("V2Ray", "", "'network': 'mkcp'", "devices")]
    public void The_transport_and_a_proxy_decide(string engine, string fields, string stream, string failing) =>
        Assert.That(Failing(Document(fields, stream), Enum.Parse<EngineKind>(engine)), Is.EqualTo(failing));

    [TestCase("Unit")]
    [TestCase("Elsewhere")]
    public void Limits_need_the_engine_as_a_child(string run) =>
        Assert.That(Failing(Document("", ""), run: Enum.Parse<VpnRun>(run)), Is.EqualTo(All));

    [TestCase("9000", "", true)]
    [TestCase("'9000'", "", true)]
    [TestCase("'9000-9005'", "", false)]
    [TestCase("9000", "'sockopt': { 'acceptProxyProtocol': true }", false)]
    public void Splice_is_on_only_where_downloads_can_be_measured(string port, string stream, bool isMeasured)
    {
        JsonObject document = Document("", stream);
        document["inbounds"]![0]!["port"] = JsonNode.Parse(port.Replace('\'', '"'));
        Assert.That(Splice.EnvironmentFor(document.ToJsonString()), Is.Empty, "without the fleet's users, nothing is counted");
        Assert.That(Failing(document), Does.Not.Contain("quota"));

        document["env"] = new JsonObject { ["xray.buf.splice"] = "auto" };
        Assert.That(Failing(document).Contains("quota", StringComparison.Ordinal), Is.EqualTo(!isMeasured));

        UserSeat.SetApart(document);
        Assert.That(Splice.EnvironmentFor(document.ToJsonString()).Values, isMeasured ? Is.Empty : Is.EqualTo(["off"]));
    }

    [TestCase(Local, "", true)]
    [TestCase("", "", false)]
    [TestCase(Local + Cdn, "", false)]
    [TestCase(Local, "'sockopt': { 'acceptProxyProtocol': false }", false)]
    public void A_fallback_passes_the_address_only_to_an_inbound_that_nothing_else_connects_to(string fields, string stream, bool passes)
    {
        JsonObject document = WithFront(Document(fields, stream));
        Assert.That(Failing(document), Is.EqualTo(passes ? "" : "devices"));

        FallbackAddresses.Pass(document, ["in"], EngineKind.Xray);

        Inbound inbound = document.Inbounds.First();
        Assert.That(inbound.Fronts.Single().Settings.ContainsKey("xver"), Is.EqualTo(passes));
        Assert.That(inbound.AcceptsProxyProtocol == true, Is.EqualTo(passes));
    }

    [Test]
    public void A_fallback_through_the_node_still_leads_to_its_inbound()
    {
        JsonObject document = WithFront(Document(Local, ""));
        GateFallback.Add(document, ["front"], "/run/gate.sock");

        Assert.That(document.Inbounds.First().Outermost.Single().Tag, Is.EqualTo("front"));
    }

    private static JsonObject Parse(string text) => JsonNode.Parse(text.Replace('\'', '"'))!.AsObject();

    private static JsonObject Document(string fields, string stream) =>
        Parse(
            $$"""
            { 'inbounds': [{
              {{fields}} 'tag': 'in', 'port': 9000, 'protocol': 'vless', 'streamSettings': { {{stream}} },
              'settings': { 'clients': [{ 'id': '${user}', 'flow': 'xtls-rprx-vision' }] }
            }] }
            """
        );

    private static JsonObject WithFront(JsonObject document)
    {
        JsonNode front = Parse(
            """
            {
              'tag': 'front', 'port': 443, 'protocol': 'vless',
              'settings': { 'fallbacks': [{ 'dest': 9000 }] }, 'streamSettings': { 'security': 'tls' }
            }
            """
        );
        document["inbounds"]!.AsArray().Add(front);
        return document;
    }

    private static string Failing(JsonObject document, EngineKind engine = EngineKind.Xray, VpnRun run = VpnRun.Child)
    {
        InboundLimits limits = InboundLimits.Of(document.Inbounds.First(), "203.0.113.1", engine, run);
        string?[] reasons = [limits.Quota, limits.Devices, limits.Disconnect];
        return string.Join(' ', All.Split(' ').Where((_, index) => reasons[index] is not null));
    }
}
