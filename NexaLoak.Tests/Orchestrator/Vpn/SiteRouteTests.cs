using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Presets;
using NexaLoak.Orchestrator.Xray.Server;
using NexaLoak.Tests.Orchestrator.Fuzzing;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>Users reach the site's port through the tunnel, and nothing else of the fleet.</summary>
internal sealed class SiteRouteTests
{
    [Test]
    public void The_subscription_port_of_every_name_leads_to_this_server([Values(EngineKind.Xray, EngineKind.V2Ray)] EngineKind kind)
    {
        JsonNode config = Merge(["vpn.example.com", "go.example.org"], kind);
        JsonNode outbound = config["outbounds"]!.AsArray().Single(one => IsForSubscriptions(one!["tag"]))!;
        JsonNode?[] rules = [.. config["routing"]!["rules"]!.AsArray().Where(rule => IsForSubscriptions(rule!["outboundTag"]))];

        Assert.That((string?)outbound["settings"]!["redirect"], Is.EqualTo("127.0.0.1:20000"));
        Assert.That(rules.Select(rule => $"{rule!["network"]} {rule["port"]}"), Is.EqualTo(["tcp 20000", "tcp 20000"]));
        Assert.That(rules[0]!["domain"]!.AsArray().GetValues<string>(), Is.EqualTo(["full:vpn.example.com", "full:go.example.org"]));
        Assert.That(rules[1]!["ip"]!.AsArray().GetValues<string>(), Is.EqualTo(["10.0.0.1"]), "only a voter serves the admin name");
        Assert.That(config["outbounds"]![0], Is.Not.SameAs(outbound), "it is not the default outbound");
    }

    [Test]
    public void At_another_server_only_that_TCP_port_is_open()
    {
        JsonNode config = Merge(["vpn.example.com"], EngineKind.Xray);

        Assert.That(
            config["routing"]!["rules"]!.AsArray().Where(rule => (string?)rule!["outboundTag"] == "nexaloak-blocked").Select(Describe),
            Is.EqualTo(["10.0.0.0/8,203.0.113.9/32  0-19999,20001-65535", "203.0.113.9 udp ", "10.0.0.0/8  "])
        );
        Assert.That(
            config["outbounds"]![0]!["settings"]!["finalRules"]!.AsArray().Select(rule => $"{rule!["action"]} {Describe(rule)}"),
            Is.EqualTo(["allow 203.0.113.9 tcp 20000", "block 10.0.0.0/8,203.0.113.9/32  "])
        );

        static string Describe(JsonNode? rule) =>
            $"{string.Join(',', rule!["ip"]!.AsArray().GetValues<string>())} {rule["network"]} {rule["port"]}";
    }

    [Test]
    public void An_adopted_engine_of_the_last_release_keeps_its_routes()
    {
        using var fleet = new FuzzFleet();
        using var voter = new FuzzVoter(fleet);
        FleetData data = fleet.Fleet with { Vpn = fleet.Fleet.Vpn with { Text = ExampleDocument.Text, Names = ["vpn.example.com"] } };
        IReadOnlyList<string> inside = InsideAddresses.With([IPAddress.Parse("203.0.113.9")]);
        string current = Build();
        JsonObject released = EngineTuningTests.WithoutProbeRoute(UserLists.Read(current));
        JsonArray rules = released["routing"]!["rules"]!.AsArray();
        JsonObject[] blocks = [.. rules.OfType<JsonObject>().Where(rule => rule.Text("outboundTag") == "nexaloak-blocked")];
        blocks[0].Remove("port");
        Array.ForEach(blocks[1..], rule => rules.Remove(rule));
        rules.Last(rule => IsForSubscriptions(rule!["outboundTag"]))!["ip"] = InsideAddresses
            .SingleAddresses(inside)
            .Append("10.0.0.1")
            .ToJson();
        released["outbounds"]![0]!["settings"]!["finalRules"]!.AsArray().RemoveAt(0);
        string running = UserLists.Write(released, []);

        voter.Adopted.OnAdopted(running);
        Assert.That(UserLists.Without(Build()), Is.EqualTo(UserLists.Without(running)));

        voter.Adopted.OnStarting(current);
        Assert.That(Build(), Is.EqualTo(current));

        string Build() => voter.Configurator.Merge(OperatorDocument.Parse(data.Vpn.Text, "test"), inside, data, EngineKind.Xray);
    }

    [Test]
    public void A_config_from_before_the_list_of_names_is_unchanged() =>
        Assert.That(Merge([], EngineKind.Xray).ToJsonString(), Does.Not.Contain("nexaloak-subscriptions"));

    private static bool IsForSubscriptions(JsonNode? tag) => (string?)tag == "nexaloak-subscriptions-20000";

    private static JsonNode Merge(string[] names, EngineKind kind)
    {
        using var fleet = new FuzzFleet();
        using var voter = new FuzzVoter(fleet);
        FleetData data = fleet.Fleet with { Vpn = fleet.Fleet.Vpn with { Text = PresetTemplates.Tls([]), Names = names } };
        var document = OperatorDocument.Parse(data.Vpn.Text, "test");
        return JsonNode.Parse(voter.Configurator.Merge(document, ["10.0.0.0/8", "203.0.113.9/32"], data, kind))!;
    }
}
