using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Compatibility.Panels.Files;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Up.Panels;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Server;
using NexaLoak.Tests.Orchestrator.Users;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Up;

/// <summary>What a takeover makes of a panel's files.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class PanelConversionTests
{
    private const string Shadowsocks =
        $$"""{ "method": "{{ProtocolImportTests.Aes256}}", "password": "{{ProtocolImportTests.ServerKey}}" """;
    private const string Quic = """
        { "network": "hysteria", "hysteriaSettings": { "version": 2, "udpIdleTimeout": 60 }, "security": "tls",
          "tlsSettings": { "alpn": ["h3"], "certificates": [{ "certificateFile": "/fullchain.pem", "keyFile": "/privkey.pem" }] } }
        """;

    [TestCase(PanelSearch.Xui, "Xray 26.6.27 (Xray, Penetrates Everything.)", true)]
    [TestCase(PanelSearch.Xui, "Xray 26.7.11 (Xray, Penetrates Everything.)", false)]
    [TestCase(PanelSearch.Marzban, "Welcome\nXray 26.7.28 (Xray, Penetrates Everything.)", false)]
    [TestCase(PanelSearch.Xui, "Xray 26.9.8 (Xray, Penetrates Everything.)", true)]
    [TestCase(PanelSearch.Marzban, "", true)]
    public async Task REALITY_admits_older_apps_with_a_note_unless_the_panel_has_refused_them(string kind, string banner, bool admits)
    {
        using var panel = new SamplePanel(kind) { XrayBanner = banner };

        (_, PanelConversion conversion, PanelReview review) = await panel.ReadAsync();

        Assert.That(conversion.Config.Contains("\"1.0.0\"", StringComparison.Ordinal), Is.EqualTo(admits));
        Assert.That(review.Notes, Has.Exactly(admits ? 1 : 0).Contains("blocking more likely"));
        Assert.That(review.Losses, Is.Empty);
    }

    [TestCase(PanelSearch.Xui, ":2096/sub/k3v9x2m7q1w8e5rt")]
    [TestCase(PanelSearch.Marzban, ":8000/sub/")]
    public async Task A_usual_panel_loses_nothing_and_each_kind_of_link_is_tested(string kind, string url)
    {
        using var panel = new SamplePanel(kind);

        (_, PanelConversion conversion, PanelReview review) = await panel.ReadAsync();

        Assert.That(review.Losses, Is.Empty);
        Assert.That(conversion.VpnPort, Is.EqualTo(443));
        Assert.That(conversion.GeoFiles, Does.Contain("geosite_IR.dat"));
        Assert.That(
            conversion.Config,
            Does.Contain("wireguard").And.Contain("${reality}").And.Not.Contain("5f1c8a52").And.Not.Contain(".pem")
        );
        Assert.That(
            review.Probes.Where(probe => probe.Replaces is null).Select(probe => probe.Link),
            Has.One.Contains("=reality").And.One.Contains("=ws").And.One.Contains(url)
        );
    }

    [Test]
    public async Task An_inbound_that_a_user_did_not_have_is_closed_only_to_that_user()
    {
        using var panel = new SamplePanel(PanelSearch.Marzban, "INSERT INTO exclude_inbounds_association VALUES(2, 'VLESS WS TLS');");

        (PanelSnapshot snapshot, PanelConversion conversion, PanelReview review) = await panel.ReadAsync();

        Assert.That(conversion.Config, Does.Contain("${user:!no-vless-ws-tls}"));
        Assert.That(snapshot.Groups.Keys, Is.EquivalentTo(["ben"]));
        Assert.That(review.Losses, Is.Empty);
        Assert.That(LinksOf(new UserRecord { Name = "new" }), Is.EqualTo(2));
        Assert.That(LinksOf(new UserRecord { Name = "ben", Groups = snapshot.Groups["ben"] }), Is.EqualTo(1));

        int LinksOf(UserRecord user) => AccessOffer.Of(conversion.ToAccess(SamplePanel.Domain))!.For(FleetUser.From(user)).Length;
    }

    [Test]
    public async Task A_restriction_that_begins_during_the_takeover_is_named()
    {
        using var before = new SamplePanel(PanelSearch.Marzban);
        using var after = new SamplePanel(PanelSearch.Marzban, "INSERT INTO exclude_inbounds_association VALUES(2, 'VLESS WS TLS');");
        (PanelSnapshot first, PanelSnapshot last) = ((await before.ReadAsync()).Snapshot, (await after.ReadAsync()).Snapshot);

        Assert.That(InboundGroups.Changes(first, last), Has.One.Items.And.One.Contains("${user:!no-vless-ws-tls}"));
        Assert.That(InboundGroups.Changes(last, last), Is.Empty);
    }

    [Test]
    public async Task An_inbound_that_few_users_had_stays_closed_to_all_others()
    {
        const string Excluded = "INSERT INTO exclude_inbounds_association VALUES(2, 'VLESS WS TLS'), (3, 'VLESS WS TLS');";
        using var panel = new SamplePanel(PanelSearch.Marzban, Excluded);

        (PanelSnapshot snapshot, PanelConversion conversion, _) = await panel.ReadAsync();

        Assert.That(conversion.Config, Does.Contain("${user:vless-ws-tls}"));
        Assert.That(snapshot.Groups.Keys, Is.EquivalentTo(["anna"]));
    }

    [TestCase("hysteria", """{ "version": 2, "clients": [] }""", Quic, "hysteria2://NAMEs-auth@")]
    [TestCase("shadowsocks", Shadowsocks + """, "clients": [] }""", "{}", $"ss://{ProtocolImportTests.Aes256}:SERVER:KEY@")]
    public async Task The_fleet_manages_and_tests_the_other_protocols(string protocol, string settings, string stream, string account)
    {
        string changes = $"UPDATE clients SET auth = email || 's-auth', password = '{ProtocolImportTests.UserKey[..40]}' || id || 'AA=';";
        using var panel = new SamplePanel(PanelSearch.Xui, changes + SetSecondInbound(protocol, settings, stream));
        account = account.Replace("SERVER", Uri.EscapeDataString(ProtocolImportTests.ServerKey), StringComparison.Ordinal);
        panel.Subscriptions.Links[1] = $"{account}{SamplePanel.Domain}:8443#Other";

        (PanelSnapshot snapshot, _, PanelReview review) = await panel.ReadAsync();

        Assert.That(review.Losses, Is.Empty);
        Assert.That(UnmanagedInbound.In(snapshot.Setup.Config), Is.Empty);
        Assert.That(review.Probes.Where(probe => probe.Replaces is null).Select(probe => probe.Link), Has.One.EndsWith("#Other"));
    }

    [TestCase("shadowsocks", Shadowsocks + " }", ProtocolImportTests.ServerKey)]
    [TestCase("wireguard", """{ "clients": [{ "email": "anna", "publicKey": "public", "privateKey": "PRIVATE" }] }""", "\"peers\"")]
    public async Task An_inbound_that_the_fleet_cannot_manage_keeps_its_clients(string protocol, string settings, string kept)
    {
        using var panel = new SamplePanel(PanelSearch.Xui, SetSecondInbound(protocol, settings, "{}"));

        (PanelSnapshot snapshot, _, _) = await panel.ReadAsync();

        Assert.That(UnmanagedInbound.In(snapshot.Setup.Config), Has.Length.EqualTo(1));
        Assert.That(
            snapshot.Setup.Inbounds.Single(one => one.HasPort(8443)).Json.ToJsonString(ReadableJson.Options),
            Does.Contain(kept).And.Not.Contain("PRIVATE")
        );
    }

    [Test]
    public async Task An_inbound_on_another_server_is_a_loss()
    {
        using var panel = new SamplePanel(PanelSearch.Xui, "UPDATE inbounds SET node_id = 1 WHERE id = 2;");
        Assert.That((await panel.ReadAsync()).Review.Losses, Has.One.Contains("on another server"));
    }

    [Test]
    public async Task A_rule_matches_the_users_that_it_matched_in_Marzban()
    {
        using var panel = new SamplePanel(PanelSearch.Marzban);
        JsonObject config = PanelLinks.ParseObject(Encoding.UTF8.GetString(panel.Files[PanelFile.MarzbanConfig]));
        config["routing"]!["rules"]![0]!["user"] = new JsonArray("anna", "2.ben", "regexp:cora$");
        panel.Files[PanelFile.MarzbanConfig] = Encoding.UTF8.GetBytes(config.ToJsonString());

        (PanelSnapshot snapshot, _, PanelReview review) = await panel.ReadAsync();

        Assert.That(UserRules.NamesIn(snapshot.Setup.Config), Is.EqualTo(["0.anna", "ben", "cora"]));
        Assert.That(review.Notes, Has.One.Contains("matches nobody"));
    }

    [TestCase("other.example.org", "", false)]
    [TestCase("203.0.113.1", "", true)]
    [TestCase("203.0.113.1", "CN=203.0.113.1", true)]
    public async Task A_certificate_for_another_host_is_followed_and_names_the_subscriptions(string host, string subject, bool isFirst)
    {
        using var panel = new SamplePanel(PanelSearch.Xui);
        UseCertificate(panel, IssuedByCa.Create(host, 150, subject: subject));

        (_, PanelConversion conversion, PanelReview review) = await panel.ReadAsync();

        Assert.That(conversion.Config.Split("BEGIN CERTIFICATE")[0], isFirst ? Does.Not.Contain("${tls}") : Does.Contain("${tls}"));
        Assert.That(conversion.Config, Does.Contain($"n1:{conversion.FollowedFiles.Single().Chain}"));
        Assert.That(review.Kept, Has.One.Contains($"https://{host}:2096/"));
        Assert.That(review.Losses, Is.Empty);
    }

    [Test]
    public async Task A_certificate_that_only_the_container_renews_is_a_loss_with_a_remedy()
    {
        using var panel = new SamplePanel(PanelSearch.Xui) { IsContained = true };
        UseCertificate(panel, IssuedByCa.Create("203.0.113.1", 150));

        (_, PanelConversion conversion, PanelReview review) = await panel.ReadAsync();

        Assert.That(conversion.FollowedFiles, Is.Empty);
        Assert.That(review.Losses, Has.One.Contains("for 203.0.113.1").And.One.Contains("'nexaloak dns certificate follow'"));
    }

    [TestCase(SamplePanel.Domain)]
    [TestCase($"sub.{SamplePanel.Domain}")]
    public async Task A_certificate_whose_names_the_fleet_renews_is_not_copied(string name)
    {
        using var panel = new SamplePanel(PanelSearch.Xui);
        UseCertificate(panel, IssuedByCa.Create(name, 150));
        Assert.That((await panel.ReadAsync()).Conversion.Config, Does.Not.Contain("BEGIN CERTIFICATE"));
    }

    [Test]
    public void All_missing_files_are_reported_at_once()
    {
        using var panel = new SamplePanel(PanelSearch.Xui);
        panel.Files.Remove("privkey.pem");
        panel.Files.Remove("geosite_IR.dat");
        Assert.That(Refusal(panel), Does.StartWith("2 problems").And.Contain("fullchain.pem").And.Contain("geosite_IR.dat"));
    }

    [TestCase("DROP TABLE inbounds;", int.MaxValue)]
    [TestCase("UPDATE inbounds SET stream_settings = '{';", int.MaxValue)]
    [TestCase("UPDATE settings SET value = '[]' WHERE key = 'xrayTemplateConfig';", int.MaxValue)]
    [TestCase("INSERT INTO settings VALUES(9, 'subPort', 'many');", int.MaxValue)]
    [TestCase("", 20_000)]
    [TestCase("", 10)]
    [TestCase("", 0)]
    public void A_damaged_or_unknown_database_is_refused(string changes, int length)
    {
        using var panel = new SamplePanel(PanelSearch.Xui, changes);
        panel.Files["x-ui.db"] = [.. panel.Files["x-ui.db"].Take(length)];
        Assert.That(Refusal(panel), Does.Contain("/etc/x-ui/x-ui.db").And.Contain("backup"));
    }

    [Test]
    public void A_database_server_is_refused_without_its_password()
    {
        using var panel = new SamplePanel(PanelSearch.Marzban);
        panel.Files[".env"] = [.. panel.Files[".env"], .. "SQLALCHEMY_DATABASE_URL='mysql+pymysql://m:hunter2@127.0.0.1/m'"u8];
        Assert.That(Refusal(panel), Does.Contain("users import").And.Not.Contain("hunter2"));
    }

    private static string SetSecondInbound(string protocol, string settings, string stream) =>
        $"UPDATE inbounds SET protocol = '{protocol}', settings = '{settings}', stream_settings = '{stream}' WHERE id = 2;";

    private static void UseCertificate(SamplePanel panel, IssuedByCa issued) =>
        (panel.Files["fullchain.pem"], panel.Files["privkey.pem"]) = (
            Encoding.UTF8.GetBytes(issued.Chain),
            Encoding.UTF8.GetBytes(issued.Key)
        );

    private static string Refusal(SamplePanel panel) =>
        Assert.Throws<OperatorException>(() => panel.ReadAsync().GetAwaiter().GetResult())!.Message;
}
