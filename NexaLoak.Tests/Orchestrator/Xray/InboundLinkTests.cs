using System.Text.Json.Nodes;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Tests.Orchestrator.Subscriptions.Matrix;
using NexaLoak.Tests.Orchestrator.Users;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Xray;

/// <summary>Which inbounds get no link, which apps get no entry, and what <c>vpn set</c> says about it.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class InboundLinkTests
{
    // The cases use single quotes, and these abbreviations.
    private const string Users = "'protocol': 'vless', 'settings': { 'clients': [{ 'id': '${user}' }] }";
    private const string Vision = "'protocol': 'vless', 'settings': { 'clients': [{ 'id': '${user}', 'flow': 'xtls-rprx-vision' }] }";
    private const string Reality =
        "'security': 'reality', 'realitySettings': { 'privateKey': '${file:reality.key}', 'serverNames': ['a.example']";
    private const string Tls = "'security': 'tls'";
    private const string ShortKey = "'shadowsocks', 'settings': { 'password': 'AAAAAAAAAAAAAAAAAAAAAA==', 'method': '2022-blake3-";
    private const string Hysteria = "'hysteria', 'settings': { 'version': 2, 'users': [{ 'auth': '${user}' }] }";
    private const string Quic = "'network': 'hysteria', " + Tls;
    private const string Salamander = "'finalmask': { 'udp': [{ 'type': 'salamander', 'settings': { 'password': ";

    [TestCase("'network': 'hysteria'", "the transport 'hysteria' is not supported")]
    [TestCase("'security': 'xtls'", "the security 'xtls' is not supported")]
    [TestCase("'obfuscation': 1", "the setting 'obfuscation' is unknown")]
    [TestCase("'network': 'ws', 'wsSettings': { 'pth': '/' }", "the setting 'pth' is unknown")]
    [TestCase(Reality + ", 'secondFactor': 'x' }", "the setting 'secondFactor' is unknown")]
    [TestCase("'network': 'ws', 'wsSettings': { 'path': '/w?a=1' }", "a path with a query")]
    [TestCase("'finalmask': { 'tcp': [{ 'type': 'xmc' }] }", "the finalmask type 'xmc'")]
    [TestCase("'network': 'grpc', " + Tls + ", 'tlsSettings': { 'alpn': ['http/1.1'] }", "it needs HTTP/2")]
    [TestCase(Tls + ", 'tlsSettings': { 'verifyClientCertificate': true }", "client certificate")]
    [TestCase("'sockopt': { 'acceptProxyProtocol': true }", "it expects the PROXY protocol")]
    [TestCase(Reality + ", 'maxClientVer': '25.1.1' }", "admit no current app")]
    public void A_stream_that_may_not_work_gets_no_link(string stream, string reason) =>
        AssertNoLink($"{{ 'port': 443, {Users}, 'streamSettings': {{ {stream} }} }}", reason);

    [TestCase("{ 'listen': '127.0.0.1', 'port': 9003, " + Users + " }", "\"public\"")]
    [TestCase("{ " + Users + " }", "no fixed port")]
    [TestCase("{ 'port': 443, " + Vision + " }", "Vision needs")]
    [TestCase("{ 'port': 1, " + Vision + ", 'nexaloak': { 'public': { " + Tls + " } } }", "terminates TLS")]
    [TestCase(
        "{ 'port': 1, 'protocol': 'vless', 'settings': { 'clients': [{ 'id': '${user}' }], 'decryption': '${file:reality.key}' } }",
        "'decryption' is unknown"
    )]
    public void An_inbound_that_no_app_reaches_gets_no_link(string inbound, string reason) => AssertNoLink(inbound, reason);

    [TestCase(Tls, "{ 'dest': 81, 'path': '/other' }", "'network': 'ws', 'wsSettings': { 'path': '/w' }", "do not match")]
    [TestCase(Tls, "{ 'dest': 81, 'xver': 1 }", "'network': 'ws'", "xver")]
    [TestCase(Tls, "{ 'dest': 81 }", "'network': 'grpc'", "tlsSettings.alpn")]
    [TestCase(Tls, "{ 'dest': 81 }", Tls, "already terminates TLS")]
    [TestCase(Tls, "{ 'dest': 81 }", "'network': 'kcp'", "UDP")]
    [TestCase(Tls, "{ 'dest': 81 }, { 'dest': 80, 'alpn': 'http/1.1' }", "'network': 'ws'", "do not match")]
    [TestCase(Reality + " }", "{ 'dest': 81 }", "'network': 'ws'", "REALITY carries only")]
    [TestCase(Reality + " }", "{ 'dest': 81, 'path': '/x' }", "'network': 'xhttp', 'xhttpSettings': { 'path': '/x' }", "do not match")]
    [TestCase(Reality + " }", "{ 'dest': 81, 'alpn': 'h2' }", "'network': 'xhttp'", "REALITY has no alpn")]
    public void A_fallback_that_clients_miss_gives_no_link(string outer, string fallbacks, string inner, string reason) =>
        AssertNoLink(
            $"{{ 'port': 443, 'protocol': 'vless', 'settings': {{ 'fallbacks': [{fallbacks}] }}, 'streamSettings': {{ {outer} }} }}, "
                + $"{{ 'listen': '127.0.0.1', 'port': 81, {Users}, 'streamSettings': {{ {inner} }} }}",
            reason
        );

    [TestCase("{ " + Tls + " }", "203.0.113.1:443?encryption=none&security=tls&type=ws&host=vpn.example.com&sni=vpn.example.com&")]
    [TestCase("{ 'port': 80 }", "203.0.113.1:80?encryption=none&security=none&type=ws&host=vpn.example.com#")]
    [TestCase(
        "{ 'address': 'cdn.example', " + Tls + " }",
        "cdn.example:443?encryption=none&security=tls&type=ws&host=cdn.example&sni=cdn.example&"
    )]
    [TestCase("{ 'serverName': 's.example', 'host': 'h.example', " + Tls + " }", "&host=h.example&sni=s.example&")]
    public void A_link_names_the_reverse_proxy(string endpoint, string expected) =>
        Assert.That(
            Links(
                $"{{ 'listen': '127.0.0.1', 'port': 81, {Users}, 'streamSettings': {{ 'network': 'ws' }}, "
                    + $"'nexaloak': {{ 'public': {endpoint} }} }}"
            ),
            Has.One.Contains(expected)
        );

    [TestCase("", false)]
    [TestCase("'reserve': false", false)]
    [TestCase("'Reserve': true", true)]
    [TestCase("'reserve': true, 'public': { 'port': 80 }", true)]
    public void The_entry_of_a_reserve_is_marked(string options, bool isReserve) =>
        Assert.That(Entries($"{{ 'port': 1, {Users}, 'nexaloak': {{ {options} }} }}").Single().IsReserve, Is.EqualTo(isReserve));

    [TestCase("", "")]
    [TestCase(", 'tlsSettings': { 'alpn': ['h2', 'h3'] }, 'hysteriaSettings': { 'masquerade': { 'type': '404' } }", "")]
    [TestCase(", " + Salamander + "'a b&c' } }], 'quicParams': { 'congestion': 'bbr' } }", "&obfs=salamander&obfs-password=a%20b%26c")]
    public void A_Hysteria2_link_has_the_UUID_and_the_obfuscation(string stream, string obfuscation) =>
        Assert.That(
            Links($"{{ 'port': 443, 'protocol': {Hysteria}, 'streamSettings': {{ {Quic}{stream} }} }}"),
            Is.EqualTo([$"hysteria2://{MatrixNode.RecordedId}@203.0.113.1:443?sni=vpn.example.com&alpn=h3{obfuscation}#n1"])
        );

    [TestCase("'tlsSettings': { 'alpn': ['h2'] }", "it needs HTTP/3")]
    [TestCase("'hysteriaSettings': { 'obfs': 'x' }", "the setting 'obfs' is unknown")]
    [TestCase(Salamander + "'word', 'packetSize': '512-1200' } }] }", "the only mask")]
    [TestCase("'finalmask': { 'udp': [{ 'type': 'sudoku' }] }", "the only mask")]
    public void A_Hysteria2_inbound_that_apps_cannot_use_gets_no_link(string stream, string reason) =>
        AssertNoLink($"{{ 'port': 443, 'protocol': {Hysteria}, 'streamSettings': {{ {Quic}, {stream} }} }}", reason);

    [Test]
    public void The_report_describes_a_Hysteria2_reserve()
    {
        VpnInbound inbound = Report(HysteriaInbound.Of("'port': 443, 'nexaloak': { 'reserve': true }", HysteriaInbound.Salamander, "file"))[
            0
        ];

        Assert.That(inbound.Link.Detail, Is.EqualTo("hysteria2, udp, tls, salamander, port 443, reserve"));
        Assert.That((VpnFeature[])[inbound.Xray, inbound.Quota, inbound.Devices, inbound.Disconnect], Has.All.Property("Works").True);
    }

    [Test]
    public void A_link_has_no_private_key_from_the_XHTTP_settings() =>
        Assert.That(
            Links(
                $"{{ 'port': 1, {Users}, 'streamSettings': {{ 'network': 'xhttp', 'xhttpSettings': "
                    + $"{{ 'extra': {{ 'noGRPCHeader': true, 'downloadSettings': {{ {Reality} }} }} }} }} }} }}"
            ),
            Has.One.Contains("noGRPCHeader").And.None.Contains(MatrixNode.Keys["reality.key"])
        );

    [TestCase("26.7.28", "", false)]
    [TestCase("", "", false)]
    [TestCase("26.5.3", "", true)]
    [TestCase("26.7.28", ", 'minClientVer': '1.0.0'", true)]
    [TestCase("26.5.3", ", 'minClientVer': '25'", false)]
    public void REALITY_admits_other_cores_only_below_its_minimum_version(string version, string limit, bool admits)
    {
        VpnInbound inbound = Report($"{{ 'port': 443, {Vision}, 'streamSettings': {{ {Reality}{limit} }} }} }}", version: version).Single();

        Assert.That(
            (inbound.Link.Works, inbound.Xray.Works, inbound.SingBox.Works, inbound.Clash.Works),
            Is.EqualTo((true, true, admits, admits))
        );
        Assert.That(inbound.SingBox.Detail ?? "", Does.Match(admits ? "^$" : "minClientVer"));
    }

    [TestCase(
        false,
        "'shadowsocks', 'settings': { 'clients': [{ 'password': '${user}', 'method': 'aes-128-gcm' }] }",
        "V2Ray serves only one"
    )]
    [TestCase(true, "'shadowsocks', 'settings': { 'method': '2022-blake3-aes-128-gcm', 'users': [{ 'password': '${user}' }] }", "key")]
    [TestCase(true, ShortKey + "aes-256-gcm', 'clients': [{ 'password': '${user}' }] }", "needs a server key")]
    [TestCase(true, ShortKey + "aes-128-gcm', 'clients': [{ 'password': '${user}', 'method': 'aes-128-gcm' }] }", "no method")]
    [TestCase(true, ShortKey + "chacha20-poly1305', 'clients': [{ 'password': '${user}' }] }", "has users only with")]
    [TestCase(true, "'shadowsocks', 'settings': { 'clients': [{ 'password': '${user}' }] }", "needs the method")]
    [TestCase(true, "'trojan', 'settings': { 'clients': [{ 'id': '${user}' }] }", "\"password\"")]
    [TestCase(true, "'socks', 'settings': { 'clients': [{ 'id': '${user}' }] }", "works only with")]
    [TestCase(false, Hysteria + ", 'streamSettings': { " + Quic + " }", "V2Ray has no Hysteria2. Install Xray")]
    [TestCase(true, "'hysteria', 'settings': { 'clients': [{ 'password': '${user}' }] }", "\"auth\"")]
    [TestCase(true, Hysteria + ", 'streamSettings': { " + Tls + " }", "Hysteria2 needs")]
    [TestCase(true, Hysteria + ", 'streamSettings': { 'network': 'hysteria' }", "Hysteria2 needs")]
    [TestCase(true, Hysteria + ", 'streamSettings': { " + Quic + ", " + Salamander + "'abc' } }] } }", "at least 4 characters")]
    public void A_config_that_would_fail_with_its_first_user_is_refused(bool isXray, string protocol, string reason) =>
        Assert.That(
            () => Report($"{{ 'tag': 'a', 'port': 1, 'protocol': {protocol} }}", isXray ? EngineKind.Xray : EngineKind.V2Ray),
            Throws.TypeOf<OperatorException>().With.Message.StartsWith("The inbound a ").And.Message.Contains(reason)
        );

    [Test]
    public void The_report_has_a_line_for_each_feature_and_warning()
    {
        // From Xray 26.7.28.
        string[] output =
        [
            "2026/12/25 08:19:00.398849 [Info] infra/conf/serial: Reading config: &{Name:tc.json Format:json}",
            "2026/12/25 08:19:00.398943 [Warning] infra/conf: REALITY: The default minimal client version is Xray-core v26.3.27",
            "2026/12/25 08:19:00.401248 [Warning] infra/conf: REALITY: The default minimal client version is Xray-core v26.3.27",
            "Configuration OK.",
        ];
        IReadOnlyList<VpnInbound> inbounds = Report(
            $"{{ 'tag': 'x', 'port': 443, {Users}, 'streamSettings': {{ 'method': 'xhttp', {Tls} }} }}, "
                + "{ 'port': 1080, 'protocol': 'socks' }"
        );

        string text = InboundReportText.Describe(
            new(1, true, "Xray", Warning: null, RollingOut: false, inbounds, EngineWarnings.In(output))
        );

        Assert.That(
            text,
            Is.EqualTo(
                """

                Inbound x:
                  link          yes: vless, xhttp, tls, port 443
                  subscription  yes: port 2053
                  Xray          yes
                  sing-box      no: it has no XHTTP
                  Clash         yes
                  quota         yes
                  devices       yes
                  disconnect    yes
                Inbound socks:1080: not for the fleet's users, because it has no client with ${user}.
                Engine warning: REALITY: The default minimal client version is Xray-core v26.3.27
                """
            )
        );
    }

    private static void AssertNoLink(string inbounds, string reason)
    {
        Assert.That(Links(inbounds), Is.Empty);
        Assert.That(Report(inbounds)[^1].Link, Has.Property("Works").False.And.Property("Detail").Contains(reason));
    }

    private static string[] Links(string inbounds) => [.. Entries(inbounds).Select(ClientLinks.Of)];

    private static IReadOnlyList<ClientServer> Entries(string inbounds) =>
        ClientServer.In(
            Config(inbounds),
            new FleetUser
            {
                Name = "",
                Number = 1,
                Id = MatrixNode.RecordedId,
            },
            "203.0.113.1",
            "vpn.example.com",
            "n1"
        );

    private static IReadOnlyList<VpnInbound> Report(string inbounds, EngineKind kind = EngineKind.Xray, string version = "") =>
        new InboundReport(Config(inbounds), "203.0.113.1", "vpn.example.com", ServerEngine.Of(kind, version), VpnRun.Child, 443).Describe();

    private static JsonObject Config(string inbounds)
    {
        JsonObject root = OperatorDocument
            .Parse($"{{ 'inbounds': [{inbounds}], 'nexaloak': {{ 'site': {{ 'port': 2053 }} }} }}".Replace('\'', '"'), "the config")
            .ToJson();
        Placeholders.Fill(root, name => MatrixNode.Keys.GetValueOrDefault(name.Split(':')[^1], $"${{{name}}}"));
        return root;
    }
}
