using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Compatibility.Panels.Files;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Documents;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Up.Panels;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Presets;
using NexaLoak.Tests.Orchestrator.Compatibility.Panels;
using NexaLoak.Tests.Orchestrator.Fuzzing;
using NexaLoak.Tests.Orchestrator.Up;
using NexaLoak.Tests.Orchestrator.Vpn.Keys;
using NexaLoak.Tests.Orchestrator.Vpn.Rollouts;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>What an import, the status and the impact check say about the links that a panel gave out.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class OldLinkTests
{
    [TestCase(PanelSearch.Xui)]
    [TestCase(PanelSearch.Marzban)]
    public async Task They_are_reported_until_the_config_accepts_them(string kind)
    {
        using var panel = new SamplePanel(kind);
        (PanelSnapshot snapshot, PanelConversion conversion, _) = await panel.ReadAsync();
        using var fleet = new ImportFleet();

        UserImportResponse result = fleet.Import(await File.ReadAllBytesAsync(snapshot.Archive), new() { Rename = true });

        Assert.That(result.Warnings, Has.One.Contains("old links of 2 of 2 active users will not work").And.One.Contains("host name"));
        FleetData state = fleet.Inner.Fleet with { Vpn = VpnDocument.None with { Version = 1 } };
        AccessSetup right = conversion.ToAccess(SamplePanel.Domain) with { Users = state.Users, Imported = new ImportedLinks(state) };
        Assert.That(Broken(right), Is.Zero);
        Assert.That(Broken(right with { Template = KeyLog.Template() }), Is.EqualTo(2));

        int Broken(AccessSetup setup) => new OldLinkCensus(_ => setup).AddToView(RolloutLog.LeaderView, state).UsersWithBrokenLinks.Count;
    }

    [Test]
    public async Task Removing_a_short_ID_that_only_the_panel_gave_out_has_an_impact()
    {
        using var panel = new SamplePanel(PanelSearch.Xui);
        (PanelSnapshot snapshot, PanelConversion conversion, _) = await panel.ReadAsync();
        using var fleet = new ImportFleet();
        using var voter = new FuzzVoter(fleet.Inner);
        fleet.Import(await File.ReadAllBytesAsync(snapshot.Archive), new() { Rename = true });
        AccessSetup unaware = conversion.ToAccess(SamplePanel.Domain) with { Users = fleet.Users };

        Assert.That(ImpactOn(unaware)!.Reasons, Has.None.Contains("panel's links"));
        Assert.That(ImpactOn(unaware with { Imported = new ImportedLinks(fleet.Inner.Fleet) })!.Reasons, Has.One.Contains("panel's links"));

        AccessImpact? ImpactOn(AccessSetup before) =>
            voter.Impact.Require(
                before,
                before with
                {
                    Template = before.Template.Replace("41c7d2", "00", StringComparison.Ordinal),
                },
                force: true
            );
    }

    [TestCase("panel.example.com", 1)]
    [TestCase("vpn.example.com", 0)]
    [TestCase("${domain}", 0)]
    public void A_copied_inbound_whose_name_the_certificate_lacks_is_reported(string name, int warnings)
    {
        JsonObject root = OperatorDocument.Parse(ExampleDocument.Text, "test").ToJson();
        root["inbounds"]![0]!["streamSettings"]!["tlsSettings"]!["serverName"] = name;
        Assert.That(DraftReader.WarnOfOtherNames(root, SelfSigned.Pem("vpn.example.com", "vpn.example.com")), Has.Exactly(warnings).Items);
    }

    [Test]
    public void A_database_without_the_inbounds_says_so_and_keeps_the_admin()
    {
        using var panel = new SamplePanel(PanelSearch.Marzban);
        using var fleet = new ImportFleet();

        Assert.That(fleet.Import(panel.Files["db.sqlite3"], new() { Rename = true }).Warnings, Has.One.Contains("were not checked"));
        Assert.That(fleet.Users.Users.Values.Select(user => user.Note), Has.One.Contains("reseller"));
    }

    [TestCase("""{ "users": [USER], "total": 2 }""", false)]
    [TestCase("""{ "users": [USER], "total": 2 } { "users": [USER], "total": 2 }""", false)]
    [TestCase("""{ "response": { "users": [USER], "hasMore": true } }""", false)]
    [TestCase("""{ "response": { "users": [USER], "nextCursor": "7" } }""", false)]
    [TestCase("""{ "response": { "users": [USER], "nextCursor": null } }""", true)]
    [TestCase("""{ "users": [USER], "total": 1 }""", true)]
    public void One_page_of_a_response_is_reported_as_such(string response, bool isWhole)
    {
        using var fleet = new ImportFleet();
        string user = $$"""{ "username": "dora", "proxies": { "vless": { "id": "{{PanelSamples.Id(9)}}" } } }""";

        UserImportResponse result = fleet.Import(response.Replace("USER", user, StringComparison.Ordinal));

        Assert.That(result.Complete, Is.EqualTo(isWhole));
        Assert.That(result.Warnings, Has.Exactly(isWhole ? 0 : 1).Contains("other pages"));
    }
}
