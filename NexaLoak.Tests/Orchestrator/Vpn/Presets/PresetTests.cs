using System.Text.Json.Nodes;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Features.Vpn.Presets;
using NexaLoak.Tests.Orchestrator.Vpn.Keys;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Presets;

/// <summary>What the presets keep of the current template, and what they say about it.</summary>
public sealed class PresetTests
{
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
    public void A_third_party_target_moves_the_site_to_a_port_that_stays()
    {
        string own = Reality("");
        string third = Reality(own, "WWW.example.org");
        string back = Reality(third, "own");

        Assert.That(Describe(own), Is.EqualTo("${site} ${domain} "));
        Assert.That(Describe(third), Is.EqualTo("www.example.org:443 www.example.org 2053"));
        Assert.That(Describe(back), Is.EqualTo("${site} ${domain} 2053"));
        Assert.That(RealityOptions.From(Parse(back)).ShortIds, Is.EqualTo(RealityOptions.From(Parse(own)).ShortIds));

        static string Describe(string text) =>
            RealityOptions.From(Parse(text)) is var options
                ? $"{options.Target} {options.ServerNames.Single()} {Parse(text)["nexaloak"]?["site"]?["port"]}"
                : "";
    }

    [Test]
    public void Older_clients_are_admitted_only_by_choice()
    {
        string allowed = Reality("", olderClients: "allow");

        Assert.That(allowed, Does.Contain("\"minClientVer\": \"1.0.0\""));
        Assert.That(Reality(allowed, olderClients: "refuse"), Does.Not.Contain("minClientVer"));
        Assert.That(PresetNotes.Of([], Parse(Reality(""))).Single(), Does.Contain("--older-clients allow"));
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

    private static JsonObject Parse(string text) => text.Length == 0 ? [] : OperatorDocument.Parse(text, "test").ToJson();

    private static string Reality(string current, string? target = null, string? olderClients = null) =>
        PresetTemplates.Reality(
            Parse(current),
            RealityOptions.From(Parse(current)).WithTarget(target, ["vpn.example.com"]).WithOlderClients(olderClients),
            443
        );
}
