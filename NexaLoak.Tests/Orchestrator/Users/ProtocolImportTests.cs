using System.Text.Json;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users.Transfer;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Tests.Orchestrator.Compatibility.Panels;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Users;

/// <summary>Users of Hysteria2 and Shadowsocks 2022 keep their credentials, in imports and in the state.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class ProtocolImportTests
{
    public const string Aes128 = "2022-blake3-aes-128-gcm";
    public const string Aes256 = "2022-blake3-aes-256-gcm";
    public const string ServerKey = "c2VydmVyIGtleSBvZiB0aGlydHktdHdvIGJ5dGVzPz4=";
    public const string UserKey = "+/8gdXNlciBrZXkgb2YgdGhpcnR5LXR3byBieXRlcyE=";

    private const string Hysteria = """
        { "id": 1, "enable": true, "port": 8443, "protocol": "hysteria", "tag": "in-8443-udp",
          "settings": { "version": 2, "clients": [{ "auth": "testpassword01", "email": "dora", "subId": "sub1", "totalGB": 50 }] },
          "streamSettings": { "network": "hysteria", "hysteriaSettings": { "version": 2 }, "security": "tls",
            "tlsSettings": { "serverName": "vpn.example.com", "alpn": ["h3"] } } }
        """;

    private static readonly FleetData Upgraded = FleetData.Empty with { AgreedKinds = CommandKinds.Known };
    private static readonly FleetData Mixed = Upgraded with { AgreedKinds = CommandKinds.Known.Except(FleetVersion.Markers) };

    [Test]
    public void A_customer_of_Hysteria2_is_imported_and_exported_with_the_password()
    {
        using var fleet = new ImportFleet();

        UserImportResponse result = fleet.Import(Hysteria);

        Assert.That((result.Complete, fleet["dora"].CredentialFor("hysteria")), Is.EqualTo((true, "testpassword01")));
        Assert.That(fleet.Users.OwnersOf("testpassword01").Select(user => user.Name), Is.EqualTo(["dora"]));
        Assert.That(ShareLink.Parse(PanelSamples.Read(Hysteria)["dora"].Links.Single()), Has.Property("Port").EqualTo(8443));
        Assert.That(FleetUser.From(Exported(fleet["dora"])).Credentials, Is.EqualTo(fleet["dora"].Credentials));
    }

    [Test]
    public void New_links_end_the_password_after_the_grace_period()
    {
        using var fleet = new ImportFleet();
        fleet.Import(Hysteria);
        string old = fleet["dora"].Id;

        fleet.Send(
            new Command
            {
                PatchUser = new()
                {
                    Name = "dora",
                    NewId = PanelSamples.Id(8),
                    GraceDays = 1,
                },
            }
        );

        FleetUser dora = fleet["dora"];
        Assert.That(dora.CredentialFor("hysteria"), Is.EqualTo(PanelSamples.Id(8)));
        Assert.That(new ServedUser(old, dora).CredentialFor("hysteria"), Is.EqualTo("testpassword01"));
        Assert.That(FleetUser.From(dora.ToRecord()), Is.EqualTo(dora));
        Assert.That(FleetUser.From(Exported(dora)).LastCredentials, Is.EqualTo(dora.LastCredentials));
    }

    [Test]
    public void A_mixed_fleet_stores_what_older_servers_store_and_a_later_import_adds_the_rest()
    {
        UserRecord record = PanelSamples.Read(Hysteria)["dora"].Record;
        var twin = new UserRecord(record) { Name = "ben", Id = PanelSamples.Id(2) };
        var save = new SaveUsers { Users = { record, twin } };
        Assert.That(
            UserCommands.Save(Mixed, save, default).Fleet.Users.Users.Values.Select(user => user.Credentials),
            Is.EqualTo([ProtocolCredentials.None, ProtocolCredentials.None])
        );
        Assert.That(UserCommands.Save(Upgraded, save, default).Fleet.Users.Users, Is.Empty, "two users cannot have one password");

        (FleetData fleet, ImportedUserResponse first) = Import(Mixed, Hysteria, new());
        Assert.That(first.Lost, Has.One.Contains("upgrade finish"));
        (fleet, _) = Import(fleet with { AgreedKinds = CommandKinds.Known }, Hysteria, new(Update: true));
        Assert.That(fleet.Users.Users["dora"].CredentialFor("hysteria"), Is.EqualTo("testpassword01"));
    }

    [Test]
    public void Links_that_were_revoked_after_an_earlier_versions_import_stay_revoked()
    {
        (FleetData fleet, _) = Import(Mixed, Hysteria, new());
        fleet = UserCommands.Patch(fleet, new() { Name = "dora", NewId = PanelSamples.Id(8) }, default).Fleet;

        (fleet, _) = Import(fleet with { AgreedKinds = CommandKinds.Known }, Hysteria, new(Overwrite: true));

        Assert.That(fleet.Users.Users["dora"].CredentialFor("hysteria"), Is.EqualTo(PanelSamples.Id(8)));
    }

    // Engines know users by a hash of this text, and servers of different versions compare it.
    [Test]
    public void The_text_of_released_credentials_is_unchanged() =>
        Assert.That(ProtocolCredentials.None.With("trojan", "t").TextWith("id"), Is.EqualTo("id\n\nt\n"));

    [TestCase(Aes256, UserKey)]
    [TestCase(Aes128, "QYesggnS5aHUN/BJI2+wTQ==")]
    public void A_customer_of_Shadowsocks_2022_keeps_the_key_that_Xray_used(string cipher, string key)
    {
        PanelUser dora = PanelSamples.Read(Shadowsocks(cipher, $$""", "clients": [{ "email": "dora", "password": "{{UserKey}}" }]"""))[
            "dora"
        ];

        Assert.That(dora.Lost, Is.Empty);
        Assert.That(
            Shadowsocks2022.KeyOf(FleetUser.From(dora.Record).CredentialFor(ProtocolCredentials.Shadowsocks2022), cipher),
            Is.EqualTo(key)
        );
        Assert.That(ShareLink.Parse(dora.Links.Single())!.ServerKey, Is.EqualTo(Shadowsocks2022.Normalize(ServerKey, cipher)));
    }

    [TestCase(Aes256, "")]
    [TestCase("2022-blake3-chacha20-poly1305", """, "clients": [{ "email": "dora", "password": "p" }]""")]
    public void An_inbound_with_one_key_is_reported_as_lost(string cipher, string clients) =>
        Assert.That(PanelSamples.Read(Shadowsocks(cipher, clients)).Values.Single().Lost, Has.One.Contains("one key for all"));

    private static string Shadowsocks(string cipher, string clients) =>
        $$"""
            { "id": 1, "enable": true, "port": 8388, "protocol": "shadowsocks", "tag": "ss",
              "settings": { "method": "{{cipher}}", "password": "{{ServerKey}}", "network": "tcp,udp"{{clients}} } }
            """;

    private static (FleetData Fleet, ImportedUserResponse Result) Import(FleetData fleet, string file, UserImportRequest options)
    {
        var plan = new ImportPlan(fleet, options, PanelSamples.Now);
        ImportedUserResponse result = plan.Plan(PanelSamples.Read(file).Values.Single());
        return (
            plan.ToCommand() is { } command ? UserImports.Import(fleet, command.ImportUsersWithLinkSettings, default).Fleet : fleet,
            result
        );
    }

    private static UserRecord Exported(FleetUser user)
    {
        using var content = new MemoryStream();
        using (var json = new Utf8JsonWriter(content))
        {
            ExportFile.Write(json, user, FleetTraffic.None, PanelSamples.Now);
        }

        return ExportFile.Read(JsonElement.Parse(content.ToArray())).Record;
    }
}
