using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Features.Vpn.Keys;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Presets;
using NexaLoak.Tests.Orchestrator.Users;
using NexaLoak.Tests.Orchestrator.Vpn.Paths;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Impact;

/// <summary>Whom a change affects. Anna is in the group premium, Ben in none, and Carl is disabled.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class ImpactCalculatorTests
{
    private const long Now = 1_900_000_000_000;

    private const string Template = """
        { "nexaloak": { "site": { "port": 2053 } }, "inbounds": [{
          "tag": "main", "port": 443, "protocol": "vless", "settings": { "clients": [{ "id": "${user}" }], "decryption": "none" },
          "streamSettings": { "network": "xhttp", "xhttpSettings": { "path": "/a" }, "security": "reality", "realitySettings": {
            "target": "site.test:443", "serverNames": ["site.test"], "shortIds": ["ab"], "privateKey": "${reality}"
          } }
        }] }
        """;

    private static readonly FleetUser Anna = User(1) with { Groups = "premium" };
    private static readonly string Reality = PresetTemplates.Reality([], RealityOptions.From([]), 443);
    private static readonly string RealityAlone = WithoutTls(Reality);

    private static readonly AccessSetup Setup = new(
        Template,
        ["vpn.test"],
        RealityKey.Generate().PrivateKey,
        ServerEngine.LatestXray,
        FleetUsers.None.Set(Anna, User(2), User(3) with { IsOff = true })
    )
    {
        Address = "203.0.113.1",
        Port = 443,
        ServesSubscriptions = true,
        Value = name => $"${{{name}}}",
    };

    [TestCase("${user}", "${user:premuim}", "2 lose all, refused", "only users in premuim")]
    [TestCase("${user}", "${user:premium}", "1 lose all", "No inbound accepts users without a group")]
    [TestCase("${user}", "own", "2 lose all, refused", "No inbound accepts the fleet's users")]
    [TestCase("\"port\": 443", "\"port\": 443, \"listen\": \"127.0.0.1\"", "2 lose all, refused", "listens only on this machine")]
    [TestCase("\"port\": 443", "\"port\": 8443", "2 update", "main stop working: its port")]
    [TestCase("[\"site.test\"]", "[\"other.test\"]", "2 update", "SNI")]
    [TestCase("\"ab\"", "\"cd\"", "2 update", "short ID")]
    [TestCase("\"/a\"", "\"/b\"", "2 update", "path")]
    [TestCase("\"/a\"", "\"/a\", \"host\": \"h.test\"", "2 update", "Host header")]
    [TestCase("\"/a\"", "\"/a\", \"mode\": \"stream-one\"", "2 update", "mode")]
    [TestCase("\"xhttp\"", "\"grpc\"", "2 update", "transport")]
    [TestCase("2053", "2083", "2 lose URL", "from port 2053 to 2083")]
    [TestCase("\"site\": { \"port\": 2053 }", "", "2 lose URL", "no longer serves subscriptions")]
    public void A_changed_setting_is_counted_and_named(string old, string next, string counts, string reason) =>
        Expect(Setup, Edited(Setup, old, next), counts, reason);

    [Test]
    public void A_new_primary_name_affects_no_link_of_the_default_preset()
    {
        AccessSetup before = Setup with { Template = PathFleet.Preset };

        Assert.That(ImpactCalculator.Compare(before, before with { Names = ["new.test", "vpn.test"] }, Now), Is.Null);
    }

    [TestCase("hysteria2", "2087", "2083", ExpectedResult = "hysteria2")]
    [TestCase("reserve", "\"www.", "\"web.", ExpectedResult = "reserve")]
    [TestCase("hysteria2", "\"www.", "\"web.", ExpectedResult = "")]
    [TestCase("hysteria2", "\"hysteria2\"", "\"renamed\"", ExpectedResult = "")]
    public string A_change_that_breaks_the_links_of_a_needed_reserve_is_found(string needed, string old, string next)
    {
        AccessSetup before = Setup with { Template = PathFleet.Preset, NeededReserves = [needed] };

        return string.Join(' ', ImpactCalculator.LostReserves(before, Edited(before, old, next)));
    }

    [Test]
    public void A_change_is_not_blamed_for_a_reserve_that_a_pending_one_has_moved()
    {
        AccessSetup before = Setup with { Template = PathFleet.Preset, NeededReserves = ["hysteria2"] };
        AccessSetup moved = Edited(before, "2087", "2083");

        Assert.That(ImpactCalculator.LostReserves(before, Edited(moved, "\"www.", "\"web."), pending: moved), Is.Empty);
    }

    [TestCase("pass w&rd", "another", "obfuscation")]
    [TestCase(HysteriaInbound.Salamander, "", "obfuscation")]
    [TestCase("443", "8443", "port")]
    public void A_changed_Hysteria2_setting_is_counted_and_named(string old, string next, string setting)
    {
        string inbound = HysteriaInbound.Of("\"port\": 443", HysteriaInbound.Salamander);
        AccessSetup before = Setup with { Template = $$"""{ "nexaloak": { "site": { "port": 2053 } }, "inbounds": [{{inbound}}] }""" };
        Expect(before, Edited(before, old, next), "2 update", $"hy2 stop working: its {setting} changes");
    }

    [TestCase("${address}", true, ExpectedResult = 2)]
    [TestCase("203.0.113.1", true, ExpectedResult = 2)]
    [TestCase("${address}", false, ExpectedResult = null)]
    [TestCase("0.0.0.0", true, ExpectedResult = null)]
    [TestCase("::", true, ExpectedResult = null)]
    public int? A_listener_on_one_IPv4_address_puts_the_users_of_IPv6_at_risk(string listen, bool hasIpv6)
    {
        AccessSetup before = Setup with { HasIpv6 = hasIpv6 };
        return ImpactCalculator.Compare(before, Edited(before, "\"port\": 443", $"\"port\": 443, \"listen\": \"{listen}\""), Now)?.AtRisk;
    }

    [TestCase("\"main\"", "\"renamed\"")]
    [TestCase("\"port\": 443", "\"port\": \"8443,440-450\"")]
    [TestCase("[\"site.test\"]", "[\"other.test\", \"site.test\"]")]
    [TestCase("\"ab\"", "\"cd\", \"ab\"")]
    [TestCase("\"/a\"", "\"a/\"")]
    public void A_link_that_the_server_still_accepts_is_no_impact(string old, string next) =>
        Assert.That(ImpactCalculator.Compare(Setup, Edited(Setup, old, next), Now), Is.Null);

    [TestCase("\"port\": 443", "\"port\": \"8443,443\"", "\"port\": 8443", "port")]
    [TestCase("[\"site.test\"]", "[\"other.test\", \"site.test\"]", "[\"other.test\"]", "SNI")]
    [TestCase("\"ab\"", "\"cd\", \"ab\"", "\"cd\"", "short ID")]
    public void A_change_in_two_steps_puts_the_holders_of_the_first_links_at_risk(string first, string both, string last, string setting) =>
        Expect(Edited(Setup, first, both), Edited(Setup, first, last), "2 at risk", $"may stop working: its {setting}");

    [Test]
    public void Losing_some_links_is_a_risk_while_apps_may_lack_the_others()
    {
        AccessSetup settled = Setup with { Template = RealityAlone, ChangedUnixMs = Now - (2 * TimeSpan.MillisecondsPerDay) };
        AccessSetup recent = settled with { ChangedUnixMs = Now - TimeSpan.MillisecondsPerHour };
        JsonObject root = OperatorDocument.Parse(RealityAlone, "test").ToJson();
        root["inbounds"]![1]!["settings"]!["clients"]![0]!["id"] = "${user:premium}";
        AccessSetup grouped = settled with { Template = root.ToJsonString() };

        Expect(settled, WithoutFlow(settled), "2 lose some", "its flow");
        Expect(recent, WithoutFlow(recent), "2 lose some, 2 at risk", "no link left");
        Expect(grouped, WithoutFlow(grouped), "1 update, 1 lose some, 1 at risk", "no link left");

        static AccessSetup WithoutFlow(AccessSetup setup) => Edited(setup, "xtls-rprx-vision", "");
    }

    [Test]
    public void A_subscription_port_that_earlier_URLs_have_is_missed()
    {
        AccessSetup own = Setup with { Template = Reality };
        JsonObject both = OperatorDocument.Parse(Reality, "test").ToJson();
        both["nexaloak"] = JsonNode.Parse("""{ "site": { "port": 2053 } }""");

        Expect(own with { Template = both.ToJsonString() }, own, "2 at risk", "URLs with port 2053");
    }

    [Test]
    public void A_new_key_needs_an_update_and_locks_out_users_who_have_no_subscription()
    {
        string key = RealityKey.Generate().PrivateKey;
        AccessSetup linksOnly = Setup with { ServesSubscriptions = false };

        Expect(Setup, Setup with { RealityKey = key }, "2 update", "REALITY key");
        Expect(linksOnly, linksOnly with { RealityKey = key }, "2 lose all, refused", "REALITY key");
    }

    [Test]
    public void Presets_are_judged_by_their_links_and_their_subscription_port()
    {
        AccessSetup tls = Setup with { Template = PresetTemplates.Tls([]) };
        AccessSetup own = Setup with { Template = Reality };
        AccessSetup third = Retarget(own, "www.example.org");

        Assert.That(ImpactCalculator.Compare(Setup with { Template = ExampleDocument.Text }, tls, Now), Is.Null);
        Assert.That(ImpactCalculator.Compare(Setup with { Template = "" }, own, Now), Is.Null);
        Assert.That(ImpactCalculator.Compare(Setup with { Template = RealityAlone }, own, Now), Is.Null);
        Expect(tls, own, "2 update", "users stop working");
        Expect(own, third, "2 update, 2 at risk", "sing-box");
        Expect(third, Retarget(third, "own"), "2 update", "SNI");
        Expect(third, Edited(third, "xtls-rprx-vision", ""), "2 lose some", "vision stop working: its flow");

        static AccessSetup Retarget(AccessSetup setup, string target)
        {
            var current = OperatorDocument.Parse(setup.Template, "test").ToJson();
            return setup with { Template = PresetTemplates.Reality(current, RealityOptions.From(current).WithTarget(target, []), 443) };
        }
    }

    [Test]
    public void An_old_name_works_until_it_is_retired([Values] bool isReality)
    {
        AccessSetup first = Setup with { Template = isReality ? Reality : PresetTemplates.Tls([]) };
        AccessSetup both = first with { Names = ["new.test", "vpn.test"] };
        AccessSetup second = first with { Names = ["new.test"] };

        Assert.That(ImpactCalculator.Compare(first, both, Now), Is.Null);
        Expect(both, second, "2 at risk", "vpn.test");
        Expect(first, second, "2 lose all, refused", "vpn.test is no longer served");
    }

    [Test]
    public void An_engine_that_refuses_some_apps_puts_users_at_risk()
    {
        AccessSetup next = Setup with { Template = RealityAlone };

        Expect(next with { Engine = ServerEngine.Of(EngineKind.Xray, "Xray 26.3.27") }, next, "2 at risk", "sing-box can no longer");
    }

    [Test]
    public void Changes_of_a_user_are_judged_alike()
    {
        AccessSetup premium = Edited(Setup, "${user}", "${user:premium}");
        FleetUser renewed = Anna with { Id = "new", Token = "t", LastId = Anna.Id, LastIdUntilUnixMs = Now + 1 };

        Expect(premium, With(premium, Anna with { Groups = "premuim" }), "1 lose all, refused", "No inbound accepts users in premuim");
        Expect(Setup, With(Setup, Anna with { Id = "new" }), "1 update", "credentials");
        Expect(With(Setup, renewed), With(Setup, renewed with { Id = "third", LastId = "new" }), "1 at risk", "before the last rotation");
        FleetUser withPassword = Anna with { Credentials = ProtocolCredentials.None.With("trojan", "unused") };
        foreach (FleetUser harmless in (FleetUser[])[renewed, withPassword, Anna with { IsOff = true }])
        {
            Assert.That(ImpactCalculator.Compare(Setup, With(Setup, harmless), Now), Is.Null);
        }

        static AccessSetup With(AccessSetup setup, FleetUser user) => setup with { Users = setup.Users.Set(user) };
    }

    [Test]
    public void A_config_that_accepts_only_the_primary_name_puts_the_holders_of_the_others_at_risk()
    {
        AccessSetup moved = Setup with { Template = Reality, Names = ["new.test", "vpn.test"] };
        Expect(moved, Edited(moved, "${domain}", "new.test"), "2 at risk", "may stop working: its SNI");
    }

    [TestCase(""" "user": ["regexp:.+"], "outboundTag": "block" """, "2 lose all, refused", "blocks all users")]
    [TestCase(""" "User": ["regexp:.+"], "OutboundTag": "block" """, "2 lose all, refused", "blocks all users")]
    [TestCase(""" "user": ["regexp:^nexa"], "outboundTag": "block", "network": "tcp" """, "2 at risk", "by \"user\"")]
    [TestCase(""" "user": ["regexp:.+"], "outboundTag": "elsewhere" """, "2 at risk", "by \"user\"")]
    [TestCase(""" "source": ["geoip:ir"], "outboundTag": "block" """, "2 at risk", "by \"source\"")]
    public void A_new_routing_rule_that_the_check_user_would_pass_is_counted(string rule, string counts, string reason)
    {
        Expect(Setup, WithRule(rule), counts, reason);
        Assert.That(ImpactCalculator.Compare(WithRule(rule), WithRule(rule), Now), Is.Null);
    }

    [TestCase(""" "user": ["own@example.com", "regexp:^own"], "outboundTag": "block" """)]
    [TestCase(""" "user": ["regexp:.+"], "domain": ["ads.test"], "outboundTag": "block" """)]
    public void A_routing_rule_for_other_clients_or_some_sites_is_no_impact(string rule) =>
        Assert.That(ImpactCalculator.Compare(Setup, WithRule(rule), Now), Is.Null);

    [Test]
    public void The_work_for_each_user_is_a_count()
    {
        const int Users = 5_000;
        AccessSetup many = Setup with { Users = FleetUsers.None.Set(Enumerable.Range(1, Users).Select(User)) };
        AccessSetup next = Edited(many, "\"ab\"", "\"cd\"");
        Expect(many, next, $"{Users} update", "short ID");

        Assert.That(Allocated(many) - Allocated(Setup), Is.LessThan(Users * 16));

        static long Allocated(AccessSetup setup)
        {
            long before = GC.GetAllocatedBytesForCurrentThread();
            ImpactCalculator.Compare(setup, Edited(setup, "\"ab\"", "\"cd\""), Now);
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Test]
    public void A_user_with_a_flow_of_their_own_does_not_depend_on_the_templates()
    {
        FleetUser imported = User(1) with { LinkSettings = LinkSettings.Parse(LinkSettings.NoFlow) };
        AccessSetup before = Setup with { Template = Reality, Users = FleetUsers.None.Set(imported, User(2)) };

        Assert.That(ImpactCalculator.Compare(before, Edited(before, "xtls-rprx-vision", ""), Now)?.LoseSomeLinks, Is.EqualTo(1));
    }

    // The preset as the last release wrote it.
    private static string WithoutTls(string preset)
    {
        JsonNode root = JsonNode.Parse(preset)!;
        root["inbounds"]!.AsArray().RemoveAll(inbound => (string?)inbound!["tag"] is not ("vision" or "xhttp"));
        root["inbounds"]![0]!["streamSettings"]!["realitySettings"]!["target"] = "${site}";
        return root.ToJsonString();
    }

    private static FleetUser User(int number) =>
        new()
        {
            Name = $"user{number}",
            Number = (ulong)number,
            Id = $"id{number}",
            Token = $"token{number}",
        };

    private static AccessSetup WithRule(string rule) =>
        Edited(
            Setup,
            "\"inbounds\"",
            $$""" "outbounds": [{ "tag": "block", "protocol": "blackhole" }], "routing": { "rules": [{ {{rule}} }] }, "inbounds" """
        );

    private static AccessSetup Edited(AccessSetup setup, string old, string next)
    {
        Assert.That(setup.Template, Does.Contain(old));
        return setup with { Template = setup.Template.Replace(old, next, StringComparison.Ordinal) };
    }

    private static void Expect(AccessSetup before, AccessSetup after, string counts, string reason)
    {
        AccessImpact impact = ImpactCalculator.Compare(before, after, Now)!;
        Assert.That(impact, Is.Not.Null, counts);
        string[] parts =
        [
            $"{impact.LoseAccess} lose all",
            $"{impact.MustUpdate} update",
            $"{impact.LoseSubscription} lose URL",
            $"{impact.LoseSomeLinks} lose some",
            $"{impact.AtRisk} at risk",
            impact.LocksOutEveryone ? "refused" : "0",
        ];
        Assert.That(string.Join(", ", parts.Where(part => part[0] != '0')), Is.EqualTo(counts));
        Assert.That(impact.Reasons, Has.Some.Contains(reason));
    }
}
