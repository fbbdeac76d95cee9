using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Membership.Locations;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;
using static NexaLoak.Tests.Orchestrator.Subscriptions.LocatedFleet;

namespace NexaLoak.Tests.Orchestrator.Subscriptions;

/// <summary>A chosen location outlasts its server, and never leads to another country.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class ChosenLocationTests
{
    private const string Countries = "nl nl fi fi de";
    private const string Germany = "🇩🇪 Germany";
    private const string GermanName = "de.vpn.example.com";

    private static readonly string[] Forms = ["xray", "sing-box", "clash"];

    [Test]
    public void The_name_of_a_country_is_a_member_of_its_location_only([ValueSource(nameof(Forms))] string form)
    {
        Dictionary<string, string[]> before = HostsByGroup(form, fleet => fleet);

        Dictionary<string, string[]> after = HostsByGroup(form, fleet => WithName(fleet, isForUsers: false));

        Assert.That(after[Germany].Distinct(), Is.EqualTo([AddressOf(5), GermanName]));
        Assert.That(after.Where(group => group.Key != Germany), Is.EqualTo(before.Where(group => group.Key != Germany)));
    }

    [Test]
    public void A_name_for_the_users_in_a_country_is_no_member([ValueSource(nameof(Forms))] string form) =>
        Assert.That(HostsByGroup(form, fleet => WithName(fleet, isForUsers: true))[Germany], Has.All.EqualTo(AddressOf(5)));

    [Test]
    public void A_location_stays_while_its_last_server_is_down([ValueSource(nameof(Forms))] string form)
    {
        Dictionary<string, string[]> groups = HostsByGroup(form, fleet => Crash(Crash(WithName(fleet, isForUsers: false), "n5"), "n4"));

        Assert.That(groups[Germany].Distinct(), Is.EqualTo([AddressOf(5), GermanName]));
        Assert.That(groups["🇫🇮 Finland"], Has.All.EqualTo(AddressOf(3)));
        Assert.That(groups["auto"], Has.None.AnyOf(AddressOf(4), AddressOf(5), GermanName));
    }

    [Test]
    public void The_operator_learns_of_a_location_without_a_working_server()
    {
        FleetData fleet = Fleet();

        Assert.That(DeadLocations.Describe(Crash(fleet, "n4")), Is.Null, "Finland has another server");
        Assert.That(DeadLocations.Describe(Crash(fleet, "n5"))?.Text, Does.StartWith($"No server works in {Germany}. "));
        Assert.That(DeadLocations.Describe(fleet.Nodes.Keys.Aggregate(fleet, Crash)), Is.Null, "'auto' would not help");
    }

    [TestCase("n4", "frankfurt", "Frankfurt")]
    [TestCase("n4", "Bonn", "Bonn")]
    [TestCase("n5", "FRANKFURT", "FRANKFURT")]
    public void A_title_in_another_case_joins_its_location(string server, string typed, string stored)
    {
        FleetData fleet = Fleet();
        fleet = fleet with { Nodes = fleet.Nodes.SetItem("n5", fleet.Nodes["n5"] with { Title = "Frankfurt" }) };

        Assert.That(LocationOperations.KnownSpelling(typed, server, fleet), Is.EqualTo(stored));
    }

    [Test]
    public void A_list_of_links_gains_no_entry()
    {
        string links = Body("links", fleet => Crash(WithName(fleet, isForUsers: false), "n5"));

        Assert.That(
            System.Text.Encoding.UTF8.GetString(Convert.FromBase64String(links)),
            Does.Contain(AddressOf(4)).And.Not.Contain(AddressOf(5)).And.Not.Contain(GermanName)
        );
    }

    [Test]
    public void Only_the_subscription_leaves_an_Xray_location()
    {
        JsonArray configs = JsonNode.Parse(Body("xray", fleet => fleet))!.AsArray();
        JsonNode germany = configs.Single(config => $"{config!["remarks"]}" == Germany)!;

        JsonNode rule = germany["routing"]!["rules"]!.AsArray().Single(one => $"{one!["balancerTag"]}" == "update")!;
        Assert.That(rule["domain"]!.ToJsonString(), Is.EqualTo("""["full:vpn.example.com"]"""));
        JsonNode user = germany["routing"]!["balancers"]!
            .AsArray()
            .Single(one => $"{one}".Contains("proxy-update", StringComparison.Ordinal))!;
        Assert.That($"{user["tag"]}", Is.EqualTo("update"));
        Assert.That(
            HostOf(germany["outbounds"]!.AsArray().Single(one => $"{one!["tag"]}" == "proxy-update")!),
            Is.AnyOf(AddressOf(1), AddressOf(2), AddressOf(3), AddressOf(4))
        );
        Assert.That(configs[0]!.ToJsonString(), Does.Not.Contain("update"));
    }

    [TestCase("sing-box", """{"outbound":"auto","domain":["vpn.example.com"]}""")]
    [TestCase("clash", "DOMAIN,vpn.example.com,auto")]
    public void Other_cores_update_through_auto(string form, string rule) =>
        Assert.That(JsonNode.Parse(Body(form, fleet => fleet))!.ToJsonString(), Does.Contain(rule));

    private static FleetData WithName(FleetData fleet, bool isForUsers)
    {
        var pool = new Pool("de", GermanName, 0, 0, Strategy.Unspecified) { IsForUsers = isForUsers };
        return fleet with { Pools = fleet.Pools with { Pools = fleet.Pools.Pools.Add("de", pool) } };
    }

    private static FleetData Fleet()
    {
        FleetData state = FleetData.Empty;
        Body("links", fleet => state = fleet);
        return state;
    }

    private static FleetData Crash(FleetData fleet, string server) =>
        fleet with
        {
            Nodes = fleet.Nodes.SetItem(server, fleet.Nodes[server] with { Health = NodeHealth.Crashed }),
        };

    private static string Body(string form, Func<FleetData, FleetData> change) =>
        Ask(new SubscriptionQuery("") { Form = form }, Countries, change).Body;

    private static string? HostOf(JsonNode outbound) => (string?)(outbound["settings"]?["vnext"]?[0] ?? outbound["settings"])?["address"];

    private static Dictionary<string, string[]> HostsByGroup(string form, Func<FleetData, FleetData> change)
    {
        JsonNode root = JsonNode.Parse(Body(form, change))!;
        if (root is JsonArray configs)
        {
            return configs.ToDictionary(
                config => $"{config!["remarks"]}",
                config =>
                    config!["outbounds"]!
                        .AsArray()
                        .Where(one => $"{one!["tag"]}" != "proxy-update")
                        .Select(HostOf!)
                        .OfType<string>()
                        .ToArray()
            );
        }

        (string list, string name, string groups) =
            form == "clash" ? ("proxies", "name", "proxy-groups") : ("outbounds", "tag", "outbounds");
        Dictionary<string, string> hosts = root[list]!.AsArray().ToDictionary(one => $"{one![name]}", one => $"{one!["server"]}");
        return root[groups]!
            .AsArray()
            .Where(group => group!["url"] is not null)
            .ToDictionary(group => $"{group![name]}", group => group![list]!.AsArray().Select(member => hosts[$"{member}"]).ToArray());
    }
}
