using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Vpn.Accounts;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;
using NexaLoak.Tests.Orchestrator.Compatibility.Panels;
using NexaLoak.Tests.Orchestrator.Fuzzing;
using NexaLoak.Tests.Orchestrator.Traffic;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>Whom a rule matches, and whose connections an edit closes.</summary>
public sealed class UserRulesTests
{
    private static readonly FleetUser Anna = new()
    {
        Name = "anna",
        Number = 1,
        Id = PanelSamples.Id(1),
        Groups = "trial",
    };

    [TestCase("${user:trial}", "a,trial,z", true)]
    [TestCase("${user:trial}", "trial-2,old-trial", false)]
    [TestCase("${user:a-b}", "a-b", true)]
    [TestCase("${user}", "", true)]
    public void A_group_matches_exactly_its_members(string item, string groups, bool matches) =>
        Assert.That(Matches(item, Anna with { Groups = groups }), Is.EqualTo(matches));

    [Test]
    public void A_rule_for_the_users_outside_a_group_is_refused() =>
        Assert.That(() => Matches("${user:!trial}", Anna), Throws.Exception.With.Message.Contains("Put a rule for that group before"));

    [Test]
    public void A_name_matches_a_user_who_is_added_later_whatever_changes_afterwards()
    {
        var fleet = new CountingFleet();
        var revision = new SetVpnRevision
        {
            Config = new() { Document = "{}", Author = "test" },
            Inputs = new() { Users = { "ben" } },
        };
        fleet.Send(new Command { SetVpnRevision = revision });
        fleet.Send(
            new Command
            {
                SaveUsers = new()
                {
                    Users =
                    {
                        new UserRecord { Name = "ben", Id = PanelSamples.Id(2) },
                    },
                },
            }
        );
        fleet.Send(
            new Command
            {
                PatchUser = new() { Name = "ben", Note = "paid" },
            }
        );
        FleetUser ben = fleet.State.Users.Users["ben"];

        Assert.That(Matches("ben", ben), Is.True);
        Assert.That(Matches("ben", ben with { Name = "", Id = PanelSamples.Id(3), Groups = "vip" }), Is.True);
        Assert.That(Matches("ben", fleet.Anna), Is.False);
    }

    [TestCase("anan", "no user of this name")]
    [TestCase("trial", "write ${user:trial}")]
    [TestCase("${user:trail}", "no user is in this group")]
    [TestCase("regexp:^anna", "patterns do not apply")]
    [TestCase("anna", null)]
    [TestCase("${user:trial}", null)]
    public void An_item_that_matches_nobody_is_reported(string item, string? warning) =>
        Assert.That(UserRules.Warnings(Config(item), FleetUsers.None.Set(Anna)), warning is null ? Is.Empty : Has.One.Contains(warning));

    [TestCase("vip", "other,vip", "vip", true)]
    [TestCase("vip", "", "all", true)]
    [TestCase("vip", "", "vip", false)]
    [TestCase("vip", "", "", false)]
    [TestCase("", "guest", "members", false)]
    [TestCase("guest", "", "members", true)]
    [TestCase("", "trial", "all", false)]
    [TestCase("trial", "", "all", true)]
    [TestCase("", "routed", "all", true)]
    [TestCase("routed", "", "all", false)]
    public void A_connection_stays_unless_access_was_lost(string before, string after, string inbound, bool stays)
    {
        JsonObject root = Config("${user:trial}");
        root.Part("routing").Items("rules").Add(JsonNode.Parse("""{ "user": ["${user:routed}"], "outboundTag": "direct" }"""));
        using var fleet = new FuzzFleet();
        using var voter = new FuzzVoter(fleet);
        var document = OperatorDocument.Parse(root.ToJsonString(), "test");
        root = UserLists.Read(voter.Configurator.Merge(document, voter.Configurator.Inside(fleet.Fleet), fleet.Fleet));

        Assert.That(Allows(Anna with { Groups = after }), Is.EqualTo(stays));
        Assert.That(Allows(Anna with { Groups = after, Id = PanelSamples.Id(2) }), Is.False);

        bool Allows(FleetUser now) =>
            new KeptAccess(root, FleetUsers.None.Set(now), 0).Allows(Label(Anna with { Groups = before }), inbound);
    }

    [TestCase("outboundTag", "BLOCK", "Write 'block'")]
    [TestCase("inboundTag", "premium", "nothing has the tag 'premium'")]
    [TestCase("inboundTag", "vip", null)]
    public void A_tag_that_nothing_has_is_reported(string key, string tag, string? warning)
    {
        JsonObject root = Config("anna");
        UserRules.In(root).First()[key] = tag;
        Assert.That(UnknownTags.Warnings(root), warning is null ? Is.Empty : Has.One.Contains(warning));
    }

    [Test]
    public void The_label_in_the_access_log_finds_its_user() =>
        Assert.That(UserLookup.Find(FleetUsers.None.Set(Anna), Label(Anna))?.Name, Is.EqualTo("anna"));

    private static string Label(FleetUser user) => UserLabel.Of(new ServedUser(user.Id, user));

    private static bool Matches(string item, FleetUser user)
    {
        JsonObject root = Config(item);
        UserRules.Translate(root, [.. UserRules.NamesIn(root)], EngineKind.Xray);
        return UserRules.In(root).First().List("user")!.Any(pattern => UserRules.MatchesPattern(pattern, Label(user)));
    }

    private static JsonObject Config(string blocked) =>
        JsonNode
            .Parse(
                $$"""
                {
                  "inbounds": [
                    { "tag": "all", "port": 443, "protocol": "vmess", "settings": { "clients": [{ "id": "${user}" }] } },
                    { "tag": "vip", "port": 444, "protocol": "vmess", "settings": { "clients": [{ "id": "${user:vip}" }] } },
                    { "tag": "members", "port": 445, "protocol": "vmess", "settings": { "clients": [{ "id": "${user:!guest}" }] } }
                  ],
                  "outbounds": [{ "tag": "direct", "protocol": "freedom" }, { "tag": "block", "protocol": "blackhole" }],
                  "routing": { "rules": [{ "user": ["{{blocked}}"], "outboundTag": "block" }] }
                }
                """
            )!
            .AsObject();
}
