using System.Net;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Server;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Xray;

/// <summary>What is added to an operator's configuration, and what stays as it was.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class ConfigurationMergerTests
{
    [Test]
    public void The_operators_parts_stay_in_their_order_behind_what_is_added()
    {
        JsonObject merged = Merge("""
            {
              "inbounds": [
                { "tag": "users", "port": 443, "protocol": "vless" },
                { "protocol": "VMess", "port": 444 },
                { "tag": "api-in", "port": 10085, "protocol": "dokodemo-door", "settings": { "address": "127.0.0.1" } }
              ],
              "outbounds": [{ "tag": "direct", "protocol": "freedom" }, { "tag": "decoy", "protocol": "freedom", "settings": { "redirect": "127.0.0.1:80" } }],
              "routing": { "rules": [{ "type": "field", "inboundTag": ["api-in"], "outboundTag": "api" }, { "type": "field", "domain": ["a.example"], "outboundTag": "decoy" }] }
            }
            """);

        JsonArray rules = merged["routing"]!["rules"]!.AsArray();
        string[] to = [.. rules.Select(rule => (string)rule!["outboundTag"]!)];
        JsonNode users = rules.First(rule => rule!["inboundTag"]!.AsArray().Any(tag => (string)tag! == "users"))!;
        Assert.Multiple(() =>
        {
            Assert.That(to, Is.EqualTo(["nexaloak-blocked", "nexaloak-blocked", "nexaloak-open-0", "nexaloak-blocked", "api", "decoy", "nexaloak-open-0"]));
            Assert.That(users["inboundTag"]!.AsArray().Select(tag => (string)tag!), Is.EqualTo(["users", "nexaloak-inbound-1"]));
            Assert.That((string)merged["outbounds"]![1]!["settings"]!["redirect"]!, Is.EqualTo("127.0.0.1:80"));
            Assert.That(merged["outbounds"]![1]!["proxySettings"], Is.Null);
            Assert.That((string)merged["outbounds"]![0]!["tag"]!, Is.EqualTo("direct"), "what no rule matches still goes there");
        });
    }

    [TestCase("10.0.0.9:80", "allow")]
    [TestCase(":53", "block")]
    public void Xray_reaches_a_private_address_only_if_a_redirect_names_it(string redirect, string action)
    {
        string config = $$"""{ "outbounds": [{ "protocol": "freedom", "settings": { "redirect": "{{redirect}}" } }] }""";
        JsonObject root = JsonNode.Parse(config)!.AsObject();

        ConfigurationMerger.Merge(root, ["10.0.0.0/8"], new FinalRulesGuard());

        Assert.That(root["outbounds"]![0]!["settings"]!["finalRules"]!.AsArray().Select(rule => (string)rule!["action"]!), Is.EqualTo([action]));
    }

    [Test]
    public void Without_users_nothing_is_blocked_for_all()
    {
        JsonObject merged = Merge("""
            { "inbounds": [{ "tag": "web", "port": 80, "protocol": "dokodemo-door", "settings": { "address": "10.0.0.5", "port": 80 } }] }
            """);

        Assert.That(merged["routing"]!["rules"]!.AsArray().Select(rule => rule!["inboundTag"]!.AsArray().Count), Has.None.Zero);
    }

    [Test]
    public void Xray_judges_the_address_that_it_connects_to()
    {
        JsonObject root = JsonNode.Parse("""{ "inbounds": [{ "port": 443, "protocol": "vless" }] }""")!.AsObject();
        ConfigurationMerger.Merge(root, InsideAddresses.With([]), new FinalRulesGuard());

        JsonNode block = root["outbounds"]![0]!["settings"]!["finalRules"]![0]!;
        Assert.That((string)block["action"]!, Is.EqualTo("block"));
        Assert.That(block["ip"]!.AsArray().Select(ip => (string)ip!), Has.Member("127.0.0.0/8"));
    }

    [TestCase("203.0.113.7", "203.0.113.7/32", "64:ff9b::cb00:7107/128")]
    [TestCase("2001:db8::7", "2001:db8::7/128")]
    public void An_address_of_the_fleet_is_inside(string address, params string[] networks) =>
        Assert.That(InsideAddresses.With([IPAddress.Parse(address), IPAddress.Parse(address), IPAddress.Loopback]).Except(InsideAddresses.With([])), Is.EquivalentTo(networks));

    private static JsonObject Merge(string configuration)
    {
        JsonObject root = JsonNode.Parse(configuration, new JsonNodeOptions { PropertyNameCaseInsensitive = true })!.AsObject();
        ConfigurationMerger.Merge(root, InsideAddresses.With([]), new SecondPassGuard("test"));
        return JsonNode.Parse(root.ToJsonString())!.AsObject();
    }
}
