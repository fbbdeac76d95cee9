using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Server;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>The flow and cipher that a user has from another panel.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class LinkSettingsTests
{
    private const string Vision = LinkSettings.Vision;
    private const string Panel = """[{ "username": "dora", "proxies": { "vless": { "id": "a", "flow": "" } } }]""";

    private const string Template = """
        { "inbounds": [
          { "tag": "vision", "port": 1, "protocol": "vless", "streamSettings": { "security": "tls" },
            "settings": { "clients": [{ "id": "${user}" }], "flow": "xtls-rprx-vision" } },
          { "tag": "plain", "port": 2, "protocol": "vless", "streamSettings": { "security": "tls" },
            "settings": { "clients": [{ "id": "${user}" }] } },
          { "tag": "ws", "port": 3, "protocol": "vless", "streamSettings": { "security": "tls", "network": "ws" },
            "settings": { "clients": [{ "id": "${user}" }] } },
          { "tag": "ss", "port": 4, "protocol": "shadowsocks",
            "settings": { "clients": [{ "password": "${user}", "method": "aes-256-gcm" }] } }
        ] }
        """;

    [TestCase("", $"{Vision}|||aes-256-gcm")]
    [TestCase("none", "|||aes-256-gcm")]
    [TestCase($"{Vision},aes-128-gcm", $"{Vision}|{Vision}||aes-128-gcm")]
    public void The_links_and_the_engine_agree(string settings, string expected)
    {
        var user = new FleetUser
        {
            Name = "dora",
            Number = 1,
            Id = "a",
            LinkSettings = LinkSettings.Parse(settings),
        };
        JsonObject root = OperatorDocument.Parse(Template, "the test").ToJson();

        IEnumerable<string> links = ClientServer.In(root, user, "203.0.113.1", "vpn.test", "").Select(link => link.Flow + link.Cipher);
        UserSeat.SetApart(root);
        IEnumerable<string> engine =
            from inbound in JsonNode.Parse(UserLists.Write(root, FleetUsers.None.Set(user).Served(0)))!["inbounds"]!.AsArray()
            let client = inbound!["settings"]!["clients"]![0]!
            select $"{inbound["settings"]!["flow"]}{client["flow"]}{client["method"]}";

        Assert.That(string.Join('|', links), Is.EqualTo(expected));
        Assert.That(string.Join('|', engine), Is.EqualTo(expected));
    }

    [Test]
    public void They_end_with_the_old_links()
    {
        using var fleet = new ImportFleet();
        fleet.Import(Panel);
        string old = fleet["dora"].Id;
        var renew = new RenewUser
        {
            Name = "dora",
            NewId = $"{Guid.NewGuid()}",
            NewToken = $"{Guid.NewGuid()}",
            GraceDays = 1,
        };
        fleet.Send(new Command { RenewUser = renew });
        fleet.Import(Panel, new(Overwrite: true));

        Assert.That(
            fleet
                .Users.Served(FleetBuilder.Time)
                .Values.Where(served => served.User.Name == "dora")
                .Select(served => (served.Id, served.LinkSettings.Flow)),
            Is.EquivalentTo([(old, LinkSettings.NoFlow), (renew.NewId, "")])
        );
    }

    [Test]
    public void They_are_stored_only_after_the_upgrade_and_an_update_then_reaches_the_engine()
    {
        const uint Kind = (uint)Command.KindOneofCase.ImportUsersWithLinkSettings;
        using var fleet = new ImportFleet();
        fleet.Inner.Reset(data => data with { AgreedKinds = data.AgreedKinds.Remove(Kind) });

        UserImportResponse early = fleet.Import(Panel);
        UserRecord record = fleet["dora"].ToRecord();
        record.LinkSettings = Vision;
        fleet.Send(new Command { SaveUsers = new SaveUsers { Users = { record } } });
        FleetUsers before = fleet.Users;
        Assert.That(early.Users.Single().Lost, Has.One.Contains("flow").And.One.Contains("upgrade finish"));
        Assert.That(fleet["dora"].LinkSettings, Is.EqualTo(LinkSettings.None));

        fleet.Send(FleetBuilder.Agree());
        Assert.That(fleet.Import(Panel, new(Update: true)).Complete, Is.True);
        Assert.That(
            fleet.Users.AccessChangesSince(before, FleetBuilder.Time, FleetBuilder.Time).Select(change => change.Added?.LinkSettings.Flow),
            Is.EquivalentTo((string?[])[LinkSettings.NoFlow, null])
        );
    }
}
