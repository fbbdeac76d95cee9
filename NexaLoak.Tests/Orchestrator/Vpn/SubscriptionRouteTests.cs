using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Features.Vpn.Presets;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Tests.Orchestrator.Fuzzing;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>Users reach the subscription port through the tunnel, and nothing else of the fleet.</summary>
internal sealed class SubscriptionRouteTests
{
    [Test]
    public void The_subscription_port_of_every_name_and_address_leads_to_this_server(
        [Values(EngineKind.Xray, EngineKind.V2Ray)] EngineKind kind
    )
    {
        JsonNode config = Merge(["vpn.example.com", "go.example.org"], kind);
        JsonNode outbound = config["outbounds"]!.AsArray().Single(one => IsForSubscriptions(one!["tag"]))!;
        JsonNode?[] rules = [.. config["routing"]!["rules"]!.AsArray().Where(rule => IsForSubscriptions(rule!["outboundTag"]))];

        Assert.That((string?)outbound["settings"]!["redirect"], Is.EqualTo("127.0.0.1:20000"));
        Assert.That(rules.Select(rule => $"{rule!["network"]} {rule["port"]}"), Is.EqualTo(["tcp 20000", "tcp 20000"]));
        Assert.That(rules[0]!["domain"]!.AsArray().GetValues<string>(), Is.EqualTo(["full:vpn.example.com", "full:go.example.org"]));
        Assert.That(rules[1]!["ip"]!.AsArray().GetValues<string>(), Has.Member("203.0.113.9").And.None.Contains("/"));
        Assert.That(config["outbounds"]![0], Is.Not.SameAs(outbound), "it is not the default outbound");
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
