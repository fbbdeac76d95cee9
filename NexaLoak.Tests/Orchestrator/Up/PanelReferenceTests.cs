using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Compatibility.Panels.Files;
using NexaLoak.Orchestrator.Up.Panels;
using NexaLoak.Orchestrator.Xray.Profiles;
using NUnit.Framework;
using static NexaLoak.Tests.Orchestrator.Up.SampleSubscriptions;

namespace NexaLoak.Tests.Orchestrator.Up;

/// <summary>What a takeover makes of the running panel's subscriptions.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class PanelReferenceTests
{
    private const string Proxied = "vless://ID@panel.example.com:443?security=tls&type=ws&sni=panel.example.com&fp=chrome";

    [TestCase(WebSocket, "{}")]
    [TestCase($"{Proxied}&path=%2Fmarzban%2Fme%2F8443", """{"port":443,"path":"/marzban/me/8443"}""")]
    [TestCase($"{WebSocket}&fragment=10-100%2C10-20%2C1-3&alpn=h2", """{"alpn":["h2"],"fragment":"10-100,10-20,1-3"}""")]
    [TestCase(
        $$$"""{{{WebSocket}}}&fm={"tcp":[{"type":"fragment","settings":{"packets":"tlshello","length":"50-90","delay":"5"}}]}""",
        """{"fragment":"50-90,5,tlshello"}"""
    )]
    [TestCase(
        "vless://ID@cdn.example.net:2053?security=tls&type=ws&path=%2Fstream%3Fed%3D2048&host=front.example.net&fp=safari",
        """{"address":"cdn.example.net","port":2053,"serverName":"cdn.example.net","host":"front.example.net","""
            + "\"path\":\"/stream?ed=2048\",\"fingerprint\":\"safari\"}"
    )]
    [TestCase("vless://ID@own.example.net:8443?security=tls&type=ws&path=%2Fstream&sni=panel.example.com", "{}")]
    [TestCase(
        "vless://ID@own.example.net:80?security=none&type=ws&path=%2Fstream",
        """{"port":80,"security":"none","host":"own.example.net"}"""
    )]
    public async Task A_host_becomes_a_path_that_gives_the_same_link(string link, string path)
    {
        (PanelConversion conversion, PanelReview review) = await ReadAsync(Reality, link);

        Assert.That(PathsOf(conversion, inbound: 1), Is.EqualTo($"[{path}]"));
        Assert.That(review.Losses, Is.Empty);
    }

    [Test]
    public async Task An_inbound_keeps_all_its_hosts_and_those_on_this_server_are_tested()
    {
        string firefox = Reality.Replace("fp=chrome", "fp=firefox", StringComparison.Ordinal);
        string relayed = Reality.Replace("203.0.113.1:443", "198.51.100.9:8443", StringComparison.Ordinal);

        (PanelConversion conversion, PanelReview review) = await ReadAsync(firefox, relayed, WebSocket);

        Assert.That(PathsOf(conversion, inbound: 0), Is.EqualTo("""[{"fingerprint":"firefox"},{"address":"198.51.100.9","port":8443}]"""));
        Assert.That(review.Probes.Select(probe => probe.Link), Has.One.Contains("fp=firefox").And.None.Contains("198.51.100.9"));
        Assert.That(review.Notes, Has.One.Contains("keeps leading through 198.51.100.9"));
    }

    [TestCase($"{WebSocket}&allowInsecure=1", "lacks the panel's allowInsecure")]
    [TestCase($"{WebSocket}&ech=AEX", "lacks the panel's ech")]
    [TestCase($"{WebSocket}&fragment=0-1%2Cx", "lacks the fragment '0-1,x'")]
    [TestCase("vless://ID@panel.example.com:8443?security=tls&type=ws&path=%2Fother", "has the path 'stream' instead of 'other'")]
    public async Task A_setting_that_the_fleet_cannot_give_is_a_loss_and_its_link_is_tested_too(string link, string difference)
    {
        (_, PanelReview review) = await ReadAsync(Reality, link);

        Assert.That(review.Losses, Is.EqualTo([$"After an update, the link for VLESS WS TLS {difference}."]));
        Assert.That(review.Probes.Where(probe => probe.Replaces is not null).Select(probe => probe.Link), Has.One.Contains("type=ws"));
    }

    [TestCase("trojan://secret@other.example.net:443?security=tls", "trojan link to other.example.net, port 443")]
    [TestCase("wireguard://secret@other.example.net:51820", "wireguard link")]
    public async Task A_link_of_another_service_is_a_loss(string link, string name) =>
        Assert.That((await ReadAsync(Reality, WebSocket, link)).Review.Losses, Has.One.Contains(name).And.None.Contains("secret"));

    [TestCase("🚀 Marz (NAME) [VLESS - ws]", "🚀 Marz ({user}) [VLESS - ws]")]
    [TestCase("Frankfurt 2", "Frankfurt 2")]
    [TestCase("WS-NAME|📊100.00GB|⏳30D", "WS-{user}")]
    [TestCase("NAME [VLESS] (95.0 GB left)", "{user} [VLESS]")]
    [TestCase("Oslo 2027-04-03", "Oslo")]
    [TestCase("∞ days", null)]
    [TestCase("${file:node.key}", null)]
    public async Task A_title_keeps_the_customers_name_and_loses_what_would_become_wrong(string title, string? kept)
    {
        (PanelConversion conversion, _) = await ReadAsync($"{Reality}#{Uri.EscapeDataString(title)}", WebSocket);

        Assert.That((string?)JsonNode.Parse(PathsOf(conversion, inbound: 0))![0]!["title"], Is.EqualTo(kept));
    }

    [Test]
    public async Task Formats_and_headers_are_kept()
    {
        using var panel = new SamplePanel(PanelSearch.Xui);
        panel.Subscriptions.Body = agent =>
            agent.StartsWith("Hiddify", StringComparison.Ordinal) ? """{ "outbounds": [{ "type": "vless" }] }"""
            : agent.StartsWith("clash", StringComparison.Ordinal) ? "mode: rule\nproxies: []"
            : null;
        panel.Subscriptions.Headers["Routing"] = "happ://routing/onadd/e30=";
        panel.Subscriptions.Headers["Profile-Title"] = "base64:0JzQvtC5IFZQTg==";
        panel.Subscriptions.Headers["Support-Url"] = "https://t.me/help";
        panel.Subscriptions.Headers["Subscription-Userinfo"] = "upload=0";

        (_, PanelConversion conversion, PanelReview review) = await panel.ReadAsync();

        JsonNode options = JsonNode.Parse(conversion.Config)!["nexaloak"]!["panelUrls"]!;
        Assert.That(
            ((string[])["Happ", "v2rayNG", "Hiddify", "Clash Verge"]).Select(app => (string?)options["formats"]![app]),
            Is.EqualTo(["links", "links", "sing-box", null])
        );
        Assert.That(options["headers"]!.ToJsonString(), Is.EqualTo("""{"routing":"happ://routing/onadd/e30="}"""));
        Assert.That((conversion.Branding.Title, conversion.Branding.SupportUrl), Is.EqualTo(("Мой VPN", "https://t.me/help")));
        Assert.That(review.Losses, Is.Empty);
    }

    [Test]
    public void Every_known_app_is_asked_for() => Assert.That(AppAgents.All.Select(ClientApps.Find), Is.EquivalentTo(ClientApps.All));

    [TestCase("<html>Welcome to nginx</html>", "neither a list of links nor a profile")]
    [TestCase("{ \"outbounds\": [", "damaged JSON")]
    [TestCase(null, "does not answer within 20 s")]
    public void A_panel_without_a_readable_answer_is_refused(string? body, string cause)
    {
        using var panel = new SamplePanel(PanelSearch.Marzban);
        panel.Subscriptions.Body = _ => body ?? throw new TaskCanceledException();

        Assert.That(
            panel.ReadAsync,
            Throws.TypeOf<OperatorException>().With.Message.Contains(cause).And.Message.Contains("127.0.0.1:8000")
        );
    }

    [Test]
    public async Task A_closed_subscription_port_is_a_loss_and_no_URL_is_promised()
    {
        using var panel = new SamplePanel(PanelSearch.Marzban);
        panel.Subscriptions.Body = _ => throw new HttpRequestException("", new SocketException((int)SocketError.ConnectionRefused));

        (_, _, PanelReview review) = await panel.ReadAsync();

        Assert.That(review.Losses, Has.One.StartsWith("Nothing listens at 127.0.0.1:8000"));
        Assert.That(review.Kept, Has.None.Contains("subscription"));
    }

    [Test]
    public async Task A_Unix_socket_is_served_from_a_local_port()
    {
        using var panel = new SamplePanel(PanelSearch.Marzban);
        panel.Files[".env"] = Encoding.UTF8.GetBytes("UVICORN_UDS=/var/lib/marzban/marzban.socket");

        (PanelSnapshot snapshot, PanelConversion conversion, PanelReview review) = await panel.ReadAsync();

        JsonNode inbound = JsonNode.Parse(conversion.Config)!["inbounds"]![2]!;
        Assert.That(((string?)inbound["listen"], (int?)inbound["port"]), Is.EqualTo(("127.0.0.1", snapshot.Setup.Subscription!.Port)));
        Assert.That(review.Kept, Has.One.Contains("that your proxy passes to /var/lib/marzban/marzban.socket"));
        Assert.That(review.Losses, Is.Empty);
    }

    [TestCase("/j5/", """{"j5":"xray","clash":"clash"}""", 0)]
    [TestCase("/json/sub/", """{"clash":"clash"}""", 1)]
    public async Task The_paths_of_3x_ui_keep_their_formats_or_are_a_loss(string path, string kept, int losses)
    {
        using var panel = new SamplePanel(PanelSearch.Xui, $"INSERT INTO settings (key, value) VALUES ('subJsonPath', '{path}');");

        (_, PanelConversion conversion, PanelReview review) = await panel.ReadAsync();

        Assert.That(JsonNode.Parse(conversion.Config)!["nexaloak"]!["panelUrls"]!["paths"]!.ToJsonString(), Is.EqualTo(kept));
        Assert.That(review.Losses, Has.Count.EqualTo(losses));
    }

    [TestCase("sub.example.org", "nexaloak dns add sub.example.org")]
    [TestCase("203.0.113.1", "The fleet's own URLs")]
    public async Task A_subscription_host_that_the_fleet_does_not_steer_is_named(string host, string remedy)
    {
        using var panel = new SamplePanel(PanelSearch.Xui, $"INSERT INTO settings (key, value) VALUES ('subURI', 'https://{host}/sub/');");

        Assert.That((await panel.ReadAsync()).Review.Notes, Has.One.Contains("fail if it is lost").And.One.Contains(remedy));
    }

    [TestCase("""{ "streamSettings": { "finalmask": { "tcp": [{ "type": "fragment" }] } } }""", "", "split the TLS handshake", "")]
    [TestCase("""{ "settings": { "fragment": { "length": "10-20" } } }""", "&fragment=10-20%2C10-20%2Ctlshello", "", "")]
    [TestCase("""{ "settings": { "noises": [{ "type": "rand" }] } }""", "", "noise packets", "")]
    [TestCase("""{ "settings": { "fragment": { "length": "10-20" } } }""", "", "split the TLS handshake", "")]
    [TestCase("""{ "protocol": "freedom", "settings": { "noises": [] } }""", "", "", "")]
    [TestCase("""{ "mux": { "enabled": true } }""", "", "", "use mux")]
    [TestCase("""{ "mux": { "enabled": false } }""", "", "", "")]
    [TestCase("""{ "mux": null }, 7""", "", "", "")]
    public async Task What_only_a_profile_has_is_named(string outbound, string inLink, string loss, string note)
    {
        using var panel = new SamplePanel(PanelSearch.Marzban);
        panel.Subscriptions.Links = [Reality, WebSocket + inLink];
        panel.Subscriptions.Body = agent =>
            agent.StartsWith("Happ", StringComparison.Ordinal) ? $$"""[{ "outbounds": [{{outbound}}] }]""" : null;

        (_, _, PanelReview review) = await panel.ReadAsync();

        Assert.That(review.Losses, loss is "" ? Is.Empty : Has.One.Contains(loss));
        Assert.That(
            review.Notes.Where(line => line.Contains("JSON", StringComparison.Ordinal)),
            note is "" ? Is.Empty : Has.One.Contains(note)
        );
    }

    [Test]
    public void Damaged_links_are_read_or_left_out()
    {
        string vmess = Convert.ToBase64String("""{"add":"a.test","port":443,"id":"x","net":"xhttp","extra":{"xmux":{}}}"""u8);
        Fuzzing.Fuzzer.Run(
            500,
            Fuzzing.ByteMutator.Of(
                Reality,
                $$$"""{{{WebSocket}}}&extra={"a":1}&fm={"tcp":[{"type":"fragment","settings":{"length":"5"}}]}""",
                $"vmess://{vmess}"
            ),
            input => PanelLink.Parse(Encoding.UTF8.GetString(input)) is { ServerName: not null, Fragment: not null }
        );
    }

    private static string PathsOf(PanelConversion conversion, int inbound) =>
        PanelLinks.ParseObject(conversion.Config)["inbounds"]![inbound]!["nexaloak"]!["paths"]!.ToJsonString();

    private static async Task<(PanelConversion Conversion, PanelReview Review)> ReadAsync(params string[] links)
    {
        using var panel = new SamplePanel(PanelSearch.Marzban);
        panel.Subscriptions.Links = links;
        (_, PanelConversion conversion, PanelReview review) = await panel.ReadAsync();
        return (conversion, review);
    }
}
