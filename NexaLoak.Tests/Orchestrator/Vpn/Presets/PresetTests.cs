using System.Text.Json.Nodes;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Keys;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Presets;
using NexaLoak.Tests.Orchestrator.Vpn.Keys;
using NexaLoak.Tests.Orchestrator.Vpn.Paths;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Presets;

/// <summary>What the presets keep of the current template, and what they say about it.</summary>
public sealed class PresetTests
{
    private const string OwnReality = "'streamSettings': { 'security': 'reality', 'realitySettings': { 'target': '${site}' } }";

    [TestCase(null, null)]
    [TestCase("www.example.org:8443", "allow")]
    public void Applying_a_preset_again_changes_nothing(string? target, string? olderClients)
    {
        string first = Reality("", target, olderClients);

        Assert.That(Reality(first), Is.EqualTo(first));
        Assert.That(Reality(first, target, olderClients), Is.EqualTo(first));
        Assert.That(PresetNotes.Of(Parse(first), Parse(first)), Has.None.Contains("links"));
        Assert.That(Reality("", target, olderClients), Is.Not.EqualTo(first), "another fleet gets other short IDs and paths");
    }

    [Test]
    public void The_site_stays_on_the_VPN_port_under_every_preset()
    {
        string own = Reality("");
        string third = Reality(own, "WWW.example.org");
        string back = Reality(third, "own");

        Assert.That(Describe(own), Is.EqualTo("${site} ${domain}"));
        Assert.That(Describe(third), Is.EqualTo("www.example.org:443 www.example.org"));
        Assert.That(back, Is.EqualTo(own));
        Assert.That(((string[])[own, third, PresetTemplates.Tls(Parse(third))]).Select(SitePorts), Is.All.EqualTo("443"));

        static string Describe(string text) =>
            RealityOptions.From(Parse(text)) is var options ? $"{options.Target} {options.ServerNames.Single()}" : "";
    }

    [TestCase("'port': 443, 'protocol': 'socks' }], 'nexaloak': { 'site': { 'port': 2053 } }", "443 2053")]
    [TestCase($"'port': 8443, {OwnReality} }}]", "443 8443")]
    [TestCase($"'port': 9000, {OwnReality}, 'nexaloak': {{ 'public': {{ 'port': 8443 }} }} }}]", "443")]
    public void Another_port_in_the_URLs_stays_unless_a_proxy_has_it(string inbound, string ports)
    {
        string current = $"{{ 'inbounds': [{{ {inbound} }}".Replace('\'', '"');

        Assert.That(SitePorts(Reality(current)), Is.EqualTo(ports));
        Assert.That(SitePorts(PresetTemplates.Tls(Parse(current))), Is.EqualTo(ports));
    }

    [Test]
    public void With_the_own_target_every_core_has_an_inbound_on_which_all_limits_hold()
    {
        JsonObject root = Parse(Reality(""));
        string key = RealityKey.Generate().PrivateKey;
        Placeholders.Fill(root, name => name switch
            {
                "port" => "443",
                "domain" => "vpn.example.com",
                "reality" => key,
                _ => $"${{{name}}}",
            });
        var settings = new VpnSettings(443) { Run = VpnRun.Child };

        IReadOnlyList<VpnInbound> inbounds = new InboundReport(
            root,
            "203.0.113.1",
            "vpn.example.com",
            ServerEngine.LatestXray,
            settings.Run,
            settings.Port
        ).Describe();

        Assert.That((inbounds[0].Xray.Works, inbounds[0].SingBox.Works), Is.EqualTo((true, false)), "REALITY is strict and first");
        VpnInbound tls = inbounds.Single(inbound => inbound.Name == "tls");
        Assert.That(tls.Link.Detail, Is.EqualTo("vless, tcp, tls, port 443"));
        Assert.That(
            (VpnFeature[])[tls.Subscription, tls.SingBox, tls.Clash, tls.Quota, tls.Devices, tls.Disconnect],
            Is.All.Matches<VpnFeature>(feature => feature!.Works)
        );
    }

    [Test]
    public void The_reserves_change_no_other_inbound_and_keep_their_links()
    {
        JsonObject before = Parse(Reality(""));
        string added = WithReserves(before);
        JsonArray inbounds = Parse(added)["inbounds"]!.AsArray();

        Assert.That(WithReserves(Parse(added)), Is.EqualTo(added));
        Assert.That(
            inbounds.Where(inbound => !new Inbound(inbound!.AsObject()).IsReserve).Select(inbound => inbound!.ToJsonString()),
            Is.EqualTo(before["inbounds"]!.AsArray().Select(inbound => inbound!.ToJsonString()))
        );

        static string WithReserves(JsonObject current) =>
            PresetTemplates.Reality(current, RealityOptions.From(current) with { HasReserves = true }, 443);
    }

    [Test]
    public void Every_core_has_a_reserve_over_TCP_and_one_over_UDP()
    {
        ClientServer[] reserves = [.. PathFleet.LinksOf(PathFleet.Of(1)).Select(link => link.Server!).Where(entry => entry.IsReserve)];

        Assert.That(
            ClientCore.All.Select(core => string.Join(' ', reserves.Where(core.CanUse).Select(entry => entry.PortName).Distinct().Order())),
            Is.All.EqualTo("2087/tcp 2087/udp")
        );
    }

    [Test]
    public void URLs_keep_the_VPN_port_beside_the_reserves([Values(443, 2087, 8443)] int vpnPort)
    {
        string preset = PresetTemplates.Reality([], RealityOptions.From([]) with { HasReserves = true }, vpnPort);

        Assert.That(WebPort.In(Parse(preset), vpnPort, address: "").First(port => port.Port > 0).Port, Is.EqualTo(vpnPort));
    }

    [Test]
    public void Older_clients_are_admitted_only_by_choice()
    {
        string allowed = Reality("", olderClients: "allow");

        Assert.That(allowed, Does.Contain("\"minClientVer\": \"1.0.0\""));
        Assert.That(Reality(allowed, olderClients: "refuse"), Does.Not.Contain("minClientVer"));
        Assert.That(PresetNotes.Of([], Parse(Reality(""))), Is.Empty, "they have ordinary TLS");
        Assert.That(PresetNotes.Of([], Parse(Reality("", "www.example.org"))).Single(), Does.Contain("--older-clients allow"));
    }

    [Test]
    public void A_handwritten_config_keeps_its_target_and_short_ids_and_its_key_file_is_pointed_out()
    {
        string current = KeyLog.Template("${file:reality.key}");
        RealityOptions options = RealityOptions.From(Parse(Reality(current)));

        Assert.That((options.Target, options.ShortIds.Single()), Is.EqualTo(("site.test:443", "ab")));
        Assert.That(PresetNotes.Of(Parse(current), Parse(Reality(current))), Has.One.Contains("vpn key import"));
    }

    [Test]
    public void The_reality_preset_has_the_rules_of_the_tls_preset_on_every_inbound()
    {
        JsonObject reality = Parse(Reality(""));
        JsonObject tls = Parse(PresetTemplates.Tls([]));

        Assert.That(reality["routing"]!.ToJsonString(), Is.EqualTo(tls["routing"]!.ToJsonString()));
        Assert.That(
            reality["inbounds"]!.AsArray().Select(inbound => inbound!["sniffing"]?.ToJsonString()),
            Is.All.EqualTo(tls["inbounds"]![0]!["sniffing"]!.ToJsonString())
        );
    }

    [TestCase("", "not a host name")]
    [TestCase("https://www.example.org/", "not a host name")]
    [TestCase("192.0.2.1", "not a host name")]
    [TestCase("www.example.org:65536", "not a host name")]
    [TestCase("${file:node.key}", "not a host name")]
    [TestCase("vpn.example.com", "loop")]
    [TestCase("de.vpn.example.com:443", "loop")]
    public void A_bad_target_is_refused(string target, string refusal) =>
        Assert.That(() => Reality("", target), Throws.TypeOf<OperatorException>().With.Message.Contains(refusal));

    private static string SitePorts(string text) =>
        string.Join(' ', WebPort.In(Parse(text), 443, "").Where(one => one is { IsPublic: true, HasSite: true }).Select(one => one.Port));

    private static JsonObject Parse(string text) => text.Length == 0 ? [] : OperatorDocument.Parse(text, "test").ToJson();

    private static string Reality(string current, string? target = null, string? olderClients = null) =>
        PresetTemplates.Reality(
            Parse(current),
            RealityOptions.From(Parse(current)).WithTarget(target, ["vpn.example.com"]).WithOlderClients(olderClients),
            443
        );
}
