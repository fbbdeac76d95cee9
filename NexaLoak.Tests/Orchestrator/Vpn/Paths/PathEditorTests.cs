using System.Text.Json.Nodes;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Features.Vpn.Paths;
using NexaLoak.Orchestrator.Features.Vpn.Presets;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Paths;

/// <summary>Adding and removing paths and reserves.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class PathEditorTests
{
    private static readonly AccessSetup Preset = PathFleet.SetupOf(PathFleet.Of(1));

    [TestCase(null, "allowed.test", null, "vision")]
    [TestCase("xhttp", "allowed.test", null, "xhttp")]
    [TestCase(null, null, "safari", "vision tls")]
    public void A_path_is_added_once_and_changes_no_link(string? inbound, string? name, string? fingerprint, string expected)
    {
        var request = new PathRequest(inbound, name, fingerprint);
        AccessSetup added = With(PathEditor.Add(Preset, request));

        Assert.That(OfferedPaths.Of(added).Where(link => link.Number == 2).Select(link => link.Inbound), Is.EqualTo(expected.Split(' ')));
        Assert.That(Links(added), Is.SupersetOf(Links(Preset)).And.Unique);
        Assert.That(PathEditor.Add(added, request).ToJsonString(), Is.EqualTo(added.Template));
        AccessSetup removed = expected.Split(' ').Aggregate(added, (setup, tag) => With(PathEditor.Remove(setup, new(tag, 2))));
        Assert.That(Links(removed), Is.EqualTo(Links(Preset)));
    }

    [TestCase(null, null, null, "differs in nothing")]
    [TestCase("other", "a.test", null, "No inbound for users has the name 'other'")]
    [TestCase(null, "https://a.test", null, "serverName: this value is invalid")]
    [TestCase(null, "${unknown}", null, "A placeholder")]
    [TestCase("hysteria2", null, "safari", "The inbound hysteria2 cannot have this path")]
    public void A_mistake_is_named(string? inbound, string? name, string? fingerprint, string expected) =>
        Assert.That(
            () => PathEditor.Add(Preset, new(inbound, name, fingerprint)),
            Throws.TypeOf<OperatorException>().With.Message.Contains(expected)
        );

    [Test]
    public void An_inbound_keeps_its_last_path() =>
        Assert.That(
            () => PathEditor.Remove(Preset, new("vision", 1)),
            Throws.TypeOf<OperatorException>().With.Message.Contains("only path")
        );

    [TestCase("${user}", "")]
    [TestCase("${user:paid}", "paid")]
    public void Reserves_are_added_for_the_same_users_and_change_no_link_or_URL(string users, string group)
    {
        JsonObject root = JsonNode.Parse(PresetTemplates.Tls([]).Replace("${user}", users, StringComparison.Ordinal))!.AsObject();
        root["inbounds"]![0]!["tag"] = "hysteria2";
        AccessSetup before = With(root);

        AddedReserves.AddTo(root, 8443, 443);

        OfferedLink[] links = OfferedPaths.Of(With(root));
        Assert.That(Links(With(root))[0], Is.EqualTo(Links(before).Single()));
        Assert.That(links.Select(link => link.Server!.PortName), Is.EqualTo(["443/tcp", "8443/tcp", "8443/tcp", "8443/udp"]));
        Assert.That(links.Select(link => link.Inbound), Is.Unique);
        Assert.That(links.Select(link => link.Group), Is.All.EqualTo(group));
        Assert.That(AccessOffer.Of(With(root))!.SubscriptionPorts[0], Is.EqualTo(443));
        Assert.That(PathReview.SharedRules(links, before.Names), Is.Null);
    }

    [TestCase("'port': 2087", "Port 2087")]
    [TestCase("'port': 80, 'nexaloak': { 'public': { 'port': 2087 } }", "Port 2087")]
    public void Reserves_take_nothing_from_another_inbound(string fields, string expected) =>
        Assert.That(
            () => AddedReserves.AddTo(JsonNode.Parse(PathFleet.Config(fields))!.AsObject(), 2087, 443),
            Throws.TypeOf<OperatorException>().With.Message.Contains(expected)
        );

    private static AccessSetup With(JsonObject config) => Preset with { Template = config.ToJsonString() };

    private static string[] Links(AccessSetup setup) => [.. OfferedPaths.Of(setup).Select(link => ClientLinks.Of(link.Server!))];
}
