using System.Runtime.Versioning;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Presets;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Xray;

/// <summary>Configs that Xray reads alike get the same answers. The spellings are those of Xray's <c>infra/conf</c>.</summary>
[Parallelizable(ParallelScope.All)]
[UnsupportedOSPlatform("windows")]
public sealed partial class SpellingTests
{
    private const string Users = "'protocol': 'vless', 'settings': { 'clients': [{ 'id': '${user}' }], 'decryption': 'none' }";
    private const string Certificate = "'certificates': [{ 'certificateFile': '${tls}', 'keyFile': '${tls}' }]";

    // «name: value» marks a part that the tests spell differently.
    private const string Config = $$"""
        {
          'inbounds': [
            {
              'tag': 'front', 'port': «front port: 443», «front listen: 'listen': '0.0.0.0',» 'protocol': «protocol: 'vless'»,
              'settings': {
                «clients: 'clients'»: [{ 'id': '${user}', 'flow': 'xtls-rprx-vision' }], 'decryption': 'none',
                'fallbacks': [{ 'path': '/ws', 'dest': «dest: 8080» }, { 'path': '/up', 'dest': '/run/up.sock' }]
              },
              'streamSettings': {
                «tcp: 'network': 'tcp',» 'security': «security: 'tls'», 'tlsSettings': { 'alpn': «alpn: ['http/1.1']», {{Certificate}} }
              }
            },
            {
              'tag': 'inner', 'listen': «loopback: '127.0.0.1'», 'port': «inner port: 8080», {{Users}},
              'streamSettings': { «ws: 'network': 'ws'», 'wsSettings': { 'path': '/ws' } }
            },
            {
              'tag': 'socket', 'listen': «socket: '/run/up.sock'», {{Users}},
              'streamSettings': { 'network': 'httpupgrade', 'httpupgradeSettings': { 'path': '/up' } }
            },
            {
              'tag': 'local', 'listen': «loopback: '127.0.0.1'», 'port': 8081, {{Users}},
              'streamSettings': { 'security': 'tls', 'tlsSettings': { {{Certificate}} } }
            },
            {
              'tag': 'reality', 'port': 8443, {{Users}},
              'streamSettings': {
                'security': 'reality',
                'realitySettings': { «target: 'target': 8082», 'serverNames': ['${domain}'], 'privateKey': '${reality}', 'shortIds': [''] }
              }
            },
            {
              'tag': 'target', 'listen': «loopback: '127.0.0.1'», 'port': 8082, {{Users}},
              'streamSettings': { 'security': 'tls', 'tlsSettings': { {{Certificate}} } }
            },
            {
              'tag': 'xhttp', 'listen': «public listen: '203.0.113.1'», 'port': «ports: '2000-2002'», {{Users}},
              'streamSettings': { «xhttp: 'network': 'xhttp', 'xhttpSettings'»: { 'path': '/x' }«unused: » }
            },
            {
              'tag': 'header', 'port': 2010, {{Users}},
              'streamSettings': { «header: 'tcpSettings'»: { 'header': { 'type': «header type: 'http'» } } }
            },
            { 'tag': 'kcp', 'port': 2011, {{Users}}, 'streamSettings': { 'network': «kcp: 'kcp'» } },
            {
              'tag': 'shadowsocks', 'port': 2012, 'protocol': 'shadowsocks',
              'settings': { 'network': «both: 'tcp,udp'», 'clients': [{ 'password': '${user}', 'method': «cipher: 'aes-128-gcm'» }] }
            },
            { 'tag': 'udp', 'port': 2013, 'protocol': 'shadowsocks', 'settings': { 'network': «udp: 'udp'», 'password': 'secret' } }
          ],
          'outbounds': [{ 'protocol': «freedom: 'freedom'» }]
        }
        """;

    private static readonly string[] Additions = ["xver", "acceptProxyProtocol", "customSockopt", "nexaloak-probes", "nexaloakOtherwise"];

    private static readonly Lazy<string[]> Usual = new(() => AnswersTo(Spell()));

    [Test]
    public void The_usual_spelling_gets_links_to_all_but_the_local_inbound() =>
        Assert.That(
            Usual.Value.Where(line => line.StartsWith("link ", StringComparison.Ordinal)).Select(link => Port().Match(link).Value),
            Is.EqualTo([":443?", ":443?", ":443?", ":8443?", ":8443?", ":2000?", ":2010?", ":2011?", ":2012#"])
        );

    [TestCase("localhost", "localhost")]
    [TestCase("127.0.0.2", "127.0.0.2")]
    [TestCase("::1", "[::1]")]
    [TestCase("[::1]", "[::1]")]
    [TestCase("0:0:0:0:0:0:0:1", "[::0:1]")]
    [TestCase("::ffff:127.0.0.2", "127.0.0.2")]
    [TestCase("[127.0.0.1]", "127.0.0.1")]
    [TestCase(" 127.0.0.1 ", "localhost")]
    public void A_loopback_address(string listen, string host) => Assert.That(AnswersTo(OnLoopback(listen, host)), Is.EqualTo(Usual.Value));

    [Test]
    public void A_destination(
        [Values("8080", "08080", "localhost:8080", "LocalHost:8080", "127.0.0.1:8080", "[::ffff:7f00:1]:8080", ":8080", "0.0.0.0:8080")]
            string text
    )
    {
        A_part("dest", $"'{text}'");
        A_part("target", $"'dest': '{text.Replace("8080", "8082", StringComparison.Ordinal)}'");
    }

    [TestCase("front listen", "")]
    [TestCase("front listen", "'listen': null,")]
    [TestCase("front listen", "'listen': '::',")]
    [TestCase("front listen", "'listen': '[::]',")]
    [TestCase("front listen", "'listen': '::0',")]
    [TestCase("front listen", "'listen': '::ffff:0.0.0.0',")]
    [TestCase("public listen", "'${address}'")]
    [TestCase("public listen", "'[203.0.113.1]'")]
    [TestCase("public listen", "'::ffff:203.0.113.1'")]
    [TestCase("socket", "'/run/up.sock,0666'")]
    [TestCase("socket", "'/run/up.sock', 'port': 0")]
    [TestCase("socket", "'/run/up.sock', 'port': 8080")]
    [TestCase("front port", "'${port}'")]
    [TestCase("front port", "'443'")]
    [TestCase("front port", "', 443 ,'")]
    [TestCase("front port", "'443-443'")]
    [TestCase("inner port", "'8080'")]
    [TestCase("inner port", "' 8080,'")]
    [TestCase("inner port", "'8080-8080'")]
    [TestCase("ports", "' 2000-2002, '")]
    [TestCase("ports", "'02000-02002'")]
    [TestCase("protocol", "'VLESS'")]
    [TestCase("clients", "'users'")]
    [TestCase("security", "'TLS'")]
    [TestCase("alpn", "'http/1.1'")]
    [TestCase("tcp", "")]
    [TestCase("tcp", "'network': 'RAW',")]
    [TestCase("tcp", "'method': 'raw', 'network': 'ws',")]
    [TestCase("ws", "'network': 'WebSocket'")]
    [TestCase("ws", "'method': 'ws', 'security': ''")]
    [TestCase("ws", "'network': 'ws', 'tcpSettings': { 'acceptProxyProtocol': false }")]
    [TestCase("xhttp", "'network': 'splithttp', 'xhttpSettings'")]
    [TestCase("xhttp", "'network': 'XHTTP', 'splithttpSettings'")]
    [TestCase("unused", ", 'splithttpSettings': { 'path': '/other' }")]
    [TestCase("unused", ", 'tlsSettings': { 'alpn': ['h3'] }")]
    [TestCase("unused", ", 'wsSettings': { 'acceptProxyProtocol': true }")]
    [TestCase("header", "'tcpSettings': {}, 'rawSettings'")]
    [TestCase("header type", "'HTTP'")]
    [TestCase("kcp", "'mKCP'")]
    [TestCase("both", "['UDP', 'tcp']")]
    [TestCase("udp", "['UDP']")]
    [TestCase("cipher", "'AEAD_AES_128_GCM'")]
    [TestCase("freedom", "'direct'")]
    [TestCase("freedom", "'Freedom'")]
    public void A_part(string part, string text)
    {
        Assert.That(Spell((part, text)), Is.Not.EqualTo(Spell()));
        Assert.That(AnswersTo(Spell((part, text))), Is.EqualTo(Usual.Value));
    }

    [Test]
    public void Keys_in_upper_case() => Assert.That(AnswersTo(UpperCase(JsonNode.Parse(Spell()))!.ToJsonString()), Is.EqualTo(Usual.Value));

    [Test]
    public void A_fallback_leads_to_any_port_of_an_inbound() =>
        Assert.That(AnswersTo(Spell(("inner port", "'7000,8070-8080'"))), Is.EqualTo(Usual.Value));

    [TestCase("80", "127.0.0.1:80")]
    [TestCase(":80", "127.0.0.1:80")]
    [TestCase("[::1]:80", "[::1]:80")]
    [TestCase("site.test:80", "Unspecified/site.test:80")]
    public void The_node_passes_visitors_to_a_destination(string dest, string endPoint) =>
        Assert.That(new Decoy([], dest, 0).EndPoint?.ToString(), Is.EqualTo(endPoint));

    [Test]
    public void The_preset_keeps_the_path_of_XHTTP([Values("xhttp", "splithttp")] string name) =>
        Assert.That(
            RealityOptions.From(JsonNode.Parse(Spell(("xhttp", $"'network': '{name}', '{name}Settings'")))!.AsObject(), () => "").Path,
            Is.EqualTo("/x")
        );

    [TestCase("'network': 'ws', 'Network': 'RAW', 'security': 'tls'", true)]
    [TestCase("'network': 'ws', 'method': 'raw', 'security': 'reality'", true)]
    [TestCase("'security': 'tls', 'rawSettings': { 'header': { 'type': 'http' } }", false)]
    public void The_import_reads_a_panels_stream_as_Xray_does(string fields, bool carriesVision) =>
        Assert.That(PanelInbound.CarriesVision(JsonElement.Parse($"{{ {fields} }}".Replace('\'', '"'))), Is.EqualTo(carriesVision));

    private static string OnLoopback(string listen, string host) =>
        Spell(("loopback", $"'{listen}'"), ("dest", $"'{host}:8080'"), ("target", $"'target': '{host}:8082'"));

    private static string Spell(params (string Part, string Text)[] changes) =>
        Part()
            .Replace(Config, match => Array.Find(changes, change => change.Part == match.Groups[1].Value).Text ?? match.Groups[2].Value)
            .Replace('\'', '"');

    private static JsonNode? UpperCase(JsonNode? node) =>
        node switch
        {
            JsonObject fields => new JsonObject(
                fields.Select(one => KeyValuePair.Create(one.Key.ToUpperInvariant(), UpperCase(one.Value)))
            ),
            JsonArray items => new JsonArray([.. items.Select(UpperCase)]),
            _ => node?.DeepClone(),
        };

    // The engine's config keeps the operator's spelling, so only the additions to it are compared. Checks go to the listen address.
    private static string[] AnswersTo(string config)
    {
        Recording recording = Recording.Of(config, EngineKind.Xray);
        return
        [
            .. recording.Answers.Select(line => Loopback().Replace(line, " at loopback:")),
            .. recording.Files.Skip(2).Select(file => file.Text),
            .. Additions.Select(key => $"{key} {recording.Files[0].Text.AsSpan().Count(key) - config.AsSpan().Count(key)}"),
        ];
    }

    [GeneratedRegex("«([a-z ]+): ([^»]*)»")]
    private static partial Regex Part();

    [GeneratedRegex(@" at (127\.0\.0\.\d|\[::1\]):")]
    private static partial Regex Loopback();

    [GeneratedRegex(@":\d+[?#]")]
    private static partial Regex Port();
}
