using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Health.Checks;
using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Server;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Fuzzing;

/// <summary>VPN configs, from the parser to the engine's config, the health checks and every subscription format.</summary>
public sealed class VpnConfigFuzzTests
{
    private const string Options = """
        { "nexaloak": { "direct": [".ir", "example.com", "203.0.113.0/24"], "site": { "port": 8443, "decoy": "https://example.com" } },
          "log": { "access": "none" }, "dns": { "servers": ["10.0.0.53"] }, "reverse": { "bridges": [{ "tag": "bridge" }] },
          "policy": { "levels": { "0": {} } },
          "inbounds": [
            { "tag": "web", "port": "${port}", "listen": "0.0.0.0", "protocol": "vless", "sniffing": { "enabled": true },
              "nexaloak": { "public": { "address": "cdn.example.com", "port": 443, "security": "tls" } },
              "settings": { "clients": [{ "id": "${user}" }], "decryption": "none", "fallbacks": [{ "dest": 80, "xver": 1 }] },
              "streamSettings": { "network": "ws", "wsSettings": { "path": "/ws?ed=2048", "headers": { "Host": "${domain}" } } } },
            { "port": 53, "protocol": "dokodemo-door", "settings": { "address": "10.0.0.53" } } ],
          "outbounds": [
            { "tag": "out", "protocol": "freedom", "settings": { "redirect": ":53" } },
            { "protocol": "socks", "proxySettings": { "tag": "out" } } ],
          "routing": { "rules": [{ "type": "field", "inboundTag": ["web", "bridge"], "outboundTag": "out" }] } }
        """;

    [Test]
    public void Configs()
    {
        using var fleet = new FuzzFleet();
        using var voter = new FuzzVoter(fleet);
        string guide = File.ReadAllText(Path.Combine(Repository.Root, "docs", "guides", "vpn-config.md"));
        var mutator = new JsonMutator(
            [Options, Options, .. guide.Split("```json\n").Skip(1).Take(2).Select(block => block.Split("```")[0]), .. SingleInbounds()],
            [
                .. "${user} ${user:a} ${port} ${site} ${tls} ${reality} ${domain} ${file:large} ${file:missing} ${} ${".Split(' '),
                .. "nexaloak-user-1 nexaloak-users-here-7 nexaloakUsers vless trojan ws grpc xhttp tls reality @unix /a?ed=x".Split(' '),
            ]
        );

        // For V2Ray an outbound of 40 bytes grows to 3 KB, and the test reads the result several times.
        Fuzzer.Run(150, mutator.Next, input => Use(fleet, voter, input), allocationPerByte: 32_768);
    }

    [TestCase("a long key above many values")]
    [TestCase("a file that is included many times")]
    public void A_small_config_does_not_expand_without_limit(string shape)
    {
        using var fleet = new FuzzFleet();
        using var voter = new FuzzVoter(fleet);
        string part = shape.Contains("key", StringComparison.Ordinal)
            ? $"\"{new string('k', 20_000)}\": [{string.Join(',', Enumerable.Repeat(0, 10_000))}],"
            : $"\"k\": \"{string.Concat(Enumerable.Repeat("${file:large}", 1_000))}\",";
        Assert.That(Fuzzer.Check(Options.Insert(1, part), input => Use(fleet, voter, input)), Is.False);
    }

    [Test]
    public void The_files_of_a_new_config_are_limited([Values("/ws", "${domain}", ": \"web")] string place, [Values(2, 3, 30)] int count)
    {
        using var fleet = new FuzzFleet();
        using var voter = new FuzzVoter(fleet);
        string files = string.Concat(Enumerable.Repeat("${file:large}", count));
        string config = Options.Replace("?ed=2048", "", StringComparison.Ordinal).Replace(place, place + files, StringComparison.Ordinal);
        Assert.That(Fuzzer.Check(config, input => Use(fleet, voter, input)), Is.EqualTo(count <= 2));
    }

    [TestCase("\"log\":", "\"nexaloak-user-1\": {\"a\": 1}, \"log\":", true)]
    [TestCase("/ws?", "/nexaloak-users-here-x?", true)]
    [TestCase("\"address\": \"10.0.0.53\"", "\"nexaloakUsers\": [{}]", false)]
    public void The_names_that_nexaloak_writes_into_a_config_do_not_confuse_it(string old, string text, bool isAccepted)
    {
        using var fleet = new FuzzFleet();
        using var voter = new FuzzVoter(fleet);
        string config = Options.Replace(old, text, StringComparison.Ordinal);
        Assert.That(Fuzzer.Check(config, input => Use(fleet, voter, input)), Is.EqualTo(isAccepted));
    }

    [Test]
    public void Settings_that_are_nested_too_deep_for_a_client_profile_are_refused()
    {
        using var fleet = new FuzzFleet();
        using var voter = new FuzzVoter(fleet);
        string config = Options.Replace(
            "\"network\": \"ws\"",
            $"\"network\": \"xhttp\", \"xhttpSettings\": {{ \"a\": {new string('[', 58)}{new string(']', 58)} }}",
            StringComparison.Ordinal
        );
        Assert.That(Fuzzer.Check(config, input => Use(fleet, voter, input)), Is.False);
    }

    [TestCase(100, true)]
    [TestCase(101, false)]
    public void Only_a_new_config_is_limited_to_100_inbounds(int count, bool isAccepted)
    {
        IEnumerable<string> inbounds = Enumerable.Range(20_000, count).Select(port => $$"""{ "port": {{port}}, "protocol": "vmess" }""");
        string config = $$"""{ "inbounds": [{{string.Join(',', inbounds)}}] }""";

        Assert.That(() => OperatorDocument.Parse(config, "stored"), Throws.Nothing);
        Assert.That(Fuzzer.Check(config, _ => OperatorDocument.ParseNew(config, "new") is not null), Is.EqualTo(isAccepted));
    }

    [TestCase("example.com")]
    [TestCase("example.com:99999")]
    [TestCase(":")]
    public void A_malformed_fallback_has_no_endpoint(string dest) => Assert.That(new Decoy([], dest, 0).EndPoint, Is.Null);

    // The client matrix has an inbound of every kind. Small configs are faster, and each mutation matters more.
    private static IEnumerable<string> SingleInbounds() =>
        from engine in (string[])["v2ray", "xray"]
        from inbound in JsonNode.Parse(Corpus.Read($"Subscriptions/Matrix/{engine}.json"), null, OperatorDocument.Syntax)![
            "inbounds"
        ]!.AsArray()
        select $$"""{"inbounds":[{{inbound.ToJsonString()}}]}""";

    private static bool Use(FuzzFleet fleet, FuzzVoter voter, byte[] input)
    {
        string text = Encoding.UTF8.GetString(input);
        OperatorDocument document = OperatorDocument.ParseNew(text, "the VPN config");
        voter.Configurator.RequireSmallFiles(document);
        fleet.Reset(state => state with { Vpn = state.Vpn with { Text = text } });
        FleetData state = fleet.Fleet;
        _ = (PrivateValues.Strip(text), document.Uses(Placeholders.Reality), document.With([new(Placeholders.Reality, "KEY")]));
        _ = PublicPorts.Of(document, voter.Settings.Port, "10.0.0.1").ToList();
        JsonObject filled = voter.Configurator.Fill(document, state);
        _ = (InboundPorts.WarnUnlessServed(filled, voter.Settings.Port), RealityKey.In(filled).ToList());
        EngineKind kind = input.Length % 2 == 0 ? EngineKind.Xray : EngineKind.V2Ray;
        UseEngineConfig(voter.Configurator.Merge(document, ["10.0.0.0/8"], state, kind), kind);
        _ = new InboundReport(
            filled,
            "10.0.0.1",
            FuzzFleet.Self.Domain,
            voter.Configurator.EngineNamed(""),
            voter.Settings.Run,
            voter.Settings.Port
        ).Describe();
        return ((string[])["links", "sing-box", "clash", "xray"]).All(form =>
            voter.Subscribe(new SubscriptionQuery(FuzzFleet.Token) { Form = form }) is not null
        );
    }

    private static void UseEngineConfig(string config, EngineKind kind)
    {
        _ = JsonElement.Parse(config);
        _ = (UserLists.LabelsIn(config.Split('\n')).ToList(), PrivateValues.Hide("a message", config), ChildConnections.ReadPorts(config));
        JsonObject root = UserLists.Read(config);
        _ = Decoy.In(root).Select(decoy => decoy.EndPoint).ToList();
        bool isXray = kind is EngineKind.Xray;
        List<CheckedInbound> inbounds = InboundReader.Read(root, Guid.Empty.ToString(), FuzzFleet.Self.Domain, isXray).Inbounds;
        _ = ClientConfiguration.Outbounds(inbounds, new Dictionary<string, string>(), isXray).ToJsonString();
    }
}
