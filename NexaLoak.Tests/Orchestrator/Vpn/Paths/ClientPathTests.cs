using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Keys;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Presets;
using NexaLoak.Orchestrator.Xray.Profiles;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Paths;

/// <summary>The links and profiles that an inbound's paths give. The cases use single quotes.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class ClientPathTests
{
    private const string Allowed = "[{}, { 'serverName': 'allowed.test', 'reserve': true }]";
    private const string WebSocket = "'streamSettings': { 'network': 'ws', 'wsSettings': { 'path': '/w' } }";

    [Test]
    public void A_link_has_every_setting_of_its_path()
    {
        const string Cdn =
            "{ 'address': 'cdn.test', 'port': 8443, 'security': 'tls', 'serverName': 'sni.test', 'host': 'host.test', 'alpn': ['h2'], "
            + "'path': '/p?ed=2048', 'fingerprint': 'safari', 'fragment': '10-20,5', 'title': '{location} fast', 'reserve': true }";
        ClientServer[] links = Links(Config($"{WebSocket}, 'nexaloak': {{ 'paths': [{Cdn}, {{}}] }}"));

        Assert.That(
            Uri.UnescapeDataString(ClientLinks.Of(links[0])).Replace('"', '\''),
            Is.EqualTo(
                "vless://@cdn.test:8443?encryption=none&security=tls&type=ws&path=/p?ed=2048&host=host.test"
                    + "&fm={'tcp':[{'type':'fragment','settings':{'packets':'tlshello','length':'10-20','delay':'5'}}]}"
                    + "&sni=sni.test&alpn=h2&fp=safari&fragment=10-20,5,tlshello#"
            )
        );
        Assert.That(Locations.TitleOf(links[0] with { Location = "Oslo" }, "anna"), Is.EqualTo("Oslo fast"));
        Assert.That(links.Select(link => link.IsReserve), Is.EqualTo([true, false]));
        Assert.That(ClientLinks.Of(links[1]), Is.EqualTo(ClientLinks.Of(Links(Config(WebSocket)).Single())));
    }

    [TestCase("'paths': [{ 'security': 'tls', 'reserve': true }]")]
    [TestCase("'public': { 'security': 'tls' }, 'reserve': true")]
    [TestCase("'public': { 'security': 'tls', 'port': 1 }, 'reserve': true, 'paths': [{ 'port': 443 }]")]
    public void Public_and_reserve_are_defaults_of_the_paths(string options) =>
        Assert.That(Report($"{WebSocket}, 'nexaloak': {{ {options} }}").Link.Detail, Is.EqualTo("vless, ws, tls, port 443, reserve"));

    [TestCase("vision", "'alpn': ['h2']", "ALPN needs ordinary TLS")]
    [TestCase("vision", "'host': 'a.test'", "no HTTP request")]
    [TestCase("vision", "'fingerprint': 'android'", "lacks TLS 1.3")]
    [TestCase("vision", "'fingerprint': 'randomized'", "handshake that fails")]
    [TestCase("tls", "'fingerprint': 'randomized'", "handshake that fails")]
    [TestCase("vision", "'fragment': '1-1,500-600'", "would take more than 10 s")]
    [TestCase("xhttp", "'path': '/other'", "only its own HTTP path")]
    [TestCase("hysteria2", "'fragment': '1,1'", "over TCP")]
    public void A_path_with_a_setting_that_cannot_work_has_no_link(string tag, string setting, string reason) =>
        Assert.That(
            PathFleet.OfferOf(Preset(tag, $"[{{}}, {{ {setting} }}]")).Paths.Single(links => links[0].Server is null)[0].Refusal,
            Does.Contain(reason)
        );

    [TestCase("'fingerprint': 'Firefox'", "firefox, ", "")]
    [TestCase("'settings': { 'fingerprint': 'safari', 'spiderX': '/' }", "safari, ", "")]
    [TestCase("'fingerprint': 'hellogolang'", "", "the fingerprint 'hellogolang'")]
    [TestCase("'spiderX': '/a'", "", "spiderX")]
    public void A_client_setting_of_an_inbound_is_used_or_reported(string setting, string used, string unused)
    {
        string reality = $"'serverNames': ['a.test', 'b.test'], 'privateKey': '${{reality}}', {setting}";
        VpnInbound report = Report($"'streamSettings': {{ 'security': 'reality', 'realitySettings': {{ {reality} }} }}");

        Assert.That(report.Link.Detail, Is.EqualTo($"vless, tcp, reality, {used}port 80"));
        Assert.That(string.Concat(report.UnusedSettings!.SkipLast(1)).Split(',')[0], Is.EqualTo(unused));
        Assert.That(report.UnusedSettings![^1], Does.StartWith("1 of the serverNames"));
    }

    [Test]
    public void REALITY_accepts_the_SNI_of_a_path_also_after_a_change_of_the_preset([Values("vision", "xhttp")] string tag)
    {
        JsonObject current = JsonNode.Parse(Preset(tag, Allowed))!.AsObject();
        string changed = PresetTemplates.Reality(current, RealityOptions.From(current).WithTarget("other.test", []), 443);

        Assert.That(
            Links(changed).Single(link => link.ServerName == "allowed.test").AcceptedNames,
            Is.EqualTo(["other.test", "allowed.test"])
        );
    }

    [Test]
    public void Every_core_has_a_second_fingerprint_by_default_without_another_member([Values(1, 2, 3, 9)] int servers)
    {
        foreach (ClientCore core in ClientCore.All)
        {
            IReadOnlyList<ClientServer> members = Auto(core, PathFleet.Preset, servers);
            string chromeOnly = PathFleet.Preset.Replace("firefox", "chrome", StringComparison.Ordinal);

            Assert.That(
                members.Where(one => one.HasFingerprint).Select(one => one.Fingerprint).Distinct(),
                Is.EqualTo(["chrome", "firefox"])
            );
            Assert.That(members.Select(EntryPath.Of), Is.EqualTo(Auto(core, chromeOnly, servers).Select(EntryPath.Of)));
        }
    }

    [Test]
    public void A_further_path_is_a_member_on_the_entry_server_and_keeps_the_first_members([Values(1, 5)] int entry)
    {
        IReadOnlyList<ClientServer> members = Auto(ClientCore.Xray, Preset("vision", Allowed), servers: 5, entry);

        Assert.That(members.Count(one => one is { IsEntryServer: true, ServerName: "allowed.test" }), Is.EqualTo(1));
        Assert.That(
            members.Take(5).Select(EntryPath.Of),
            Is.EqualTo(Auto(ClientCore.Xray, PathFleet.Preset, 5).Take(5).Select(EntryPath.Of))
        );
        Assert.That(members.Select(one => one.PortName).Distinct(), Is.EquivalentTo(["443/tcp", "2087/tcp", "2087/udp"]));
    }

    [Test]
    public void Every_further_path_is_a_member_on_two_servers_and_the_entry_server([Values(4, 15)] int count)
    {
        string[] names = [.. Enumerable.Range(1, count).Select(number => $"allowed{number}.test")];
        string config = names.Aggregate(PathFleet.Preset, (text, name) =>
            PathEditor.Add(PathFleet.SetupOf(PathFleet.Of(1, text)), new(ServerName: name)).ToJsonString()
        );

        IReadOnlyList<ClientServer> members = Auto(ClientCore.Xray, config, servers: 4, entry: 4);

        Assert.That(members.Where(one => one.IsEntryServer).Select(one => one.ServerName), Is.SupersetOf(names));
        Assert.That(names.Select(name => members.Count(one => one.ServerName == name)), Has.All.AtLeast(2));
        Assert.That(members.Where(one => one.IsDatagram).DistinctBy(one => one.Host).Count(), Is.AtLeast(2), "no reserve is displaced");
    }

    [Test]
    public void An_entry_by_name_keeps_the_SNI_of_its_path() =>
        Assert.That(
            NameEntries.For([Links(Preset("vision", Allowed))], [PathFleet.Domain]).ElementAt(1).ServerName,
            Is.EqualTo("allowed.test")
        );

    [Test]
    public void The_users_of_an_ordinary_inbound_do_not_count_as_users_of_its_reserve_path() =>
        Assert.That(
            new OfferedPaths(PathFleet.SetupOf).Reserves(PathFleet.Of(1, Preset("vision", Allowed))).Select(link => link.Inbound),
            Is.EqualTo(["reserve", "tls-reserve", "hysteria2"])
        );

    private static IReadOnlyList<ClientServer> Auto(ClientCore core, string config, int servers, int entry = 0)
    {
        ClientServer[] links = Links(config);
        ClientServer[][] own = [.. Enumerable.Range(1, servers).Select(At)];
        ClientServer[] all = [.. own.SelectMany(entries => entries), .. NameEntries.For(own, [PathFleet.Domain])];
        return ProfilePlan.For(core, all, DirectSites.None, FailoverMode.Economical).Groups[0].Members;

        ClientServer[] At(int number) =>
            [.. links.Select(link => link with { Host = $"192.0.2.{number}", IsEntryServer = number == entry })];
    }

    private static ClientServer[] Links(string config) => [.. PathFleet.OfferOf(config).Paths.Select(links => links[0].Server!)];

    private static VpnInbound Report(string fields)
    {
        OperatorDocument config = OperatorDocument
            .Parse(Config(fields), "the config")
            .With([new("reality", RealityKey.Generate().PrivateKey)]);
        return new InboundReport(config.ToJson(), "192.0.2.1", PathFleet.Domain, ServerEngine.LatestXray, VpnRun.Elsewhere, 443).Describe()[
            0
        ];
    }

    private static string Config(string fields) => PathFleet.Config($"'port': 80, {fields}");

    private static string Preset(string tag, string paths)
    {
        JsonObject root = JsonNode.Parse(PathFleet.Preset)!.AsObject();
        JsonObject inbound = root.Items("inbounds").OfType<JsonObject>().Single(one => one.Text("tag") == tag);
        inbound.Part("nexaloak")["paths"] = JsonNode.Parse(paths.Replace('\'', '"'));
        return root.ToJsonString();
    }
}
