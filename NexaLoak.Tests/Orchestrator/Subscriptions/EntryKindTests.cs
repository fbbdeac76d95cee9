using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Tests.Orchestrator.Fuzzing;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions;

/// <summary>A subscription has entries that survive new addresses and a blocked name, and entries for IPv6.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class EntryKindTests : IDisposable
{
    private const string Main = "vpn.example.com";
    private const string Standby = "go.example.org";
    private const string Ipv6 = "2001:db8::2";

    private const string Reality = """
        { "inbounds": [{ "port": 443, "protocol": "vless", "settings": { "clients": [{ "id": "${user}" }], "decryption": "none" },
          "streamSettings": { "security": "reality",
            "realitySettings": { "target": "${site}", "serverNames": ["${domain}"], "privateKey": "${reality}", "shortIds": [""],
              "minClientVer": "1.0.0" } } }] }
        """;

    private readonly FuzzFleet _fleet = new();
    private readonly FuzzVoter _voter;

    public EntryKindTests() => _voter = new FuzzVoter(_fleet);

    public void Dispose()
    {
        _voter.Dispose();
        _fleet.Dispose();
    }

    [TestCase("${domain}", Standby)]
    [TestCase("www.example.net", "www.example.net")]
    [TestCase(Main, Main)]
    public void Each_name_has_an_entry_with_an_SNI_that_the_servers_accept(string serverName, string expected)
    {
        Use(Reality.Replace("${domain}", serverName, StringComparison.Ordinal));
        Uri[] links = Links(mayNeedIpv6: false);
        Assert.That(links[^2..].Select(link => link.Host), Is.EqualTo([Main, Standby]));
        Assert.That(links[..^2].Select(link => link.HostNameType), Has.All.EqualTo(UriHostNameType.IPv4));
        Assert.That(links[^1].Query, Does.Contain($"sni={expected}&"));
    }

    [Test]
    public void An_inbound_that_differs_between_servers_has_no_entry_by_name()
    {
        Use(
            Reality.Replace(
                "\"security\"",
                "\"network\": \"xhttp\", \"xhttpSettings\": { \"path\": \"/${node}\" }, \"security\"",
                StringComparison.Ordinal
            )
        );
        Assert.That(Links(mayNeedIpv6: false).Select(link => link.HostNameType), Is.Not.Empty.And.All.EqualTo(UriHostNameType.IPv4));
    }

    [Test]
    public void The_failover_group_keeps_both_names_however_many_servers_there_are()
    {
        Use(Reality);
        JsonNode profile = JsonNode.Parse(_voter.Subscribe(new SubscriptionQuery(FuzzFleet.Token) { Form = "sing-box" })!.Body)!;
        JsonNode auto = profile["outbounds"]!.AsArray().Single(outbound => (string?)outbound!["tag"] == "auto")!;
        string?[] tags = [.. auto["outbounds"]!.AsArray().Select(tag => (string?)tag)];
        IEnumerable<JsonNode?> members = profile["outbounds"]!.AsArray().Where(outbound => tags.Contains((string?)outbound!["tag"]));
        Assert.That(tags, Has.Length.EqualTo(7), "six paths, and a copy of the first");
        Assert.That(members.Select(member => (string?)member!["server"]), Is.SupersetOf(new[] { Main, Standby, Ipv6 }));
    }

    [Test]
    public void IPv6_entries_go_to_apps_that_may_need_them()
    {
        Use(Reality);
        Assert.That(Links(mayNeedIpv6: true).Except(Links(mayNeedIpv6: false)).Select(link => link.Host), Is.EqualTo([$"[{Ipv6}]"]));
    }

    [Test]
    public void Apps_are_asked_to_update_hourly_even_while_all_is_well()
    {
        FleetData none = FleetData.Empty;
        _fleet.Reset(fleet => fleet with { Vpn = fleet.Vpn with { Text = Reality }, Bans = none.Bans, Relays = none.Relays });
        Assert.That(_voter.Subscribe(new SubscriptionQuery(FuzzFleet.Token))!.Headers["profile-update-interval"], Is.EqualTo("1"));
    }

    private void Use(string config) =>
        _fleet.Reset(fleet =>
            fleet with
            {
                Vpn = fleet.Vpn with { Text = config, Names = [Main, Standby] },
                Ipv6 = FleetData.Empty.Ipv6.Add("n2", Ipv6),
            }
        );

    private Uri[] Links(bool mayNeedIpv6)
    {
        string body = _voter.Subscribe(new SubscriptionQuery(FuzzFleet.Token) { Form = "links", MayNeedIpv6 = mayNeedIpv6 })!.Body;
        return [.. Encoding.UTF8.GetString(Convert.FromBase64String(body)).Split('\n').Select(link => new Uri(link))];
    }
}
