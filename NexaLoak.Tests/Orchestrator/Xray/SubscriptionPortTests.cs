using NexaLoak.Orchestrator.Xray.Config;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Xray;

/// <summary>On which port a config serves subscriptions.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class SubscriptionPortTests
{
    private const string Users = """ "protocol": "vless", "settings": { "clients": [{ "id": "${user}" }] } """;
    private const string Tls = $$"""{{Users}}, "streamSettings": { "security": "tls" }""";
    private const string WebSocket = $$"""{{Users}}, "streamSettings": { "security": "tls", "network": "ws" }""";
    private const string Reality =
        $$"""{{Users}}, "streamSettings": { "security": "reality", "realitySettings": { "dest": "a.org:443" } }""";
    private const string Site = $$"""{{Users}}, "streamSettings": { "security": "reality", "realitySettings": { "dest": "${site}" } }""";
    private const string BeforeTls = $$"""{{Users}}, "streamSettings": { "security": "reality", "realitySettings": { "dest": "@tls" } }""";

    [TestCase($$"""{ "port": "${port}", {{Tls}} }""", 443)]
    [TestCase($$"""{ "port": 80, {{Tls}} }, { "port": "400-500", {{Site}} }""", 443)]
    [TestCase($$"""{ "port": 443, {{Reality}} }, { "port": 8443, {{Tls}} }""", 8443)]
    [TestCase($$"""{ "port": 9000, "listen": "127.0.0.1", {{Site}}, "nexaloak": { "public": { "port": 8443 } } }""", 8443)]
    [TestCase($$"""{ "port": 443, {{Reality}}, "nexaloak": { "site": true } }""", 443)]
    [TestCase($$"""{ "port": 443, {{BeforeTls}} }, { "listen": "@tls", {{Tls}} }""", 443)]
    public void An_inbound_serves_them(string inbounds, int port) =>
        Assert.That(Find(inbounds), Is.EqualTo(new SubscriptionPort(port, null)));

    [TestCase($$"""{ "port": 443, {{Reality}} }""")]
    [TestCase($$"""{ "port": 443, {{WebSocket}} }""")]
    [TestCase($$"""{ "port": 443, {{Users}} }""")]
    [TestCase($$"""{ "port": 443, "listen": "127.0.0.1", {{Tls}} }""")]
    public void With_other_inbounds_the_remedy_brings_them(string inbounds)
    {
        Assert.That(Find(inbounds).Port, Is.Null);
        string problem = Find(inbounds).Problem!;
        string remedy = problem[
            problem.IndexOf("\"nexaloak\"", StringComparison.Ordinal)..(problem.IndexOf("} }", StringComparison.Ordinal) + 3)
        ];
        Assert.That(Find(inbounds, remedy).Port, Is.EqualTo(2053));
    }

    [TestCase("'h2'", "{ 'dest': '${site}' }", ExpectedResult = false)]
    [TestCase("'h2'", "", ExpectedResult = false)]
    [TestCase("'http/1.1'", "{ 'dest': 8080 }", ExpectedResult = false)]
    [TestCase("'h2'", "{ 'dest': 8080 }", ExpectedResult = true)]
    [TestCase("'h2'", "{ 'dest': '${site}' }, { 'alpn': 'h2', 'dest': 8080 }", ExpectedResult = true)]
    public bool A_fallback_that_takes_HTTP_2_is_a_conflict(string alpn, string fallbacks)
    {
        string inbound = $$"""
            { 'port': 443, 'protocol': 'vless', 'settings': { 'clients': [{ 'id': '${user}' }], 'fallbacks': [{{fallbacks}}] },
              'streamSettings': { 'security': 'tls', 'tlsSettings': { 'alpn': [{{alpn}}] } } }
            """;
        SubscriptionPort found = Find(inbound.Replace('\'', '"'));
        Assert.That(found.Port, Is.EqualTo(443));
        return found.Conflict is not null;
    }

    [Test]
    public void An_engine_that_the_node_does_not_run_has_none() =>
        Assert.That(Find($$"""{ "port": 443, {{Tls}} }""", run: VpnRun.Unit).Problem, Does.Contain("\"run\": \"child\""));

    private static SubscriptionPort Find(string inbounds, string more = "", VpnRun run = VpnRun.Child) =>
        SubscriptionPort.Of(
            OperatorDocument.Parse($$"""{ "inbounds": [{{inbounds}}], {{more}} }""", "test").ToJson(),
            run,
            443,
            "203.0.113.1"
        );
}
