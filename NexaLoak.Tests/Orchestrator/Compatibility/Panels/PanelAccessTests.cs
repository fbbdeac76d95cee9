using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Fleet.Users;
using NUnit.Framework;
using static NexaLoak.Tests.Orchestrator.Compatibility.Panels.PanelSamples;

namespace NexaLoak.Tests.Orchestrator.Compatibility.Panels;

/// <summary>Whom each panel serves, and with which link settings.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class PanelAccessTests
{
    private const string Vision = "xtls-rprx-vision";
    private const string Tls = """{"network": "tcp", "security": "tls"}""";

    [Test]
    public void Marzban_serves_a_users_protocols_except_for_excluded_inbounds()
    {
        var users = Read(
            $$"""
            CREATE TABLE inbounds (id, tag);
            INSERT INTO inbounds VALUES (1, 'a'), (2, 'b');
            CREATE TABLE users (id, username);
            INSERT INTO users VALUES (1, 'vision'), (2, 'plain'), (3, 'partly'), (4, 'excluded'), (5, 'direct');
            CREATE TABLE proxies (id, user_id, type, settings);
            INSERT INTO proxies VALUES (1, 1, 'VLESS', '{"id": "a", "flow": "{{Vision}}"}'), (2, 2, 'VLESS', '{"id": "b"}'),
              (3, 3, 'Shadowsocks', '{"password": "c", "method": "aes-128-gcm"}'), (4, 4, 'VLESS', '{"id": "d"}'),
              (5, 5, 'VLESS', '{"id": "e", "flow": "xtls-rprx-direct"}');
            CREATE TABLE exclude_inbounds_association (proxy_id, inbound_tag);
            INSERT INTO exclude_inbounds_association VALUES (3, 'a'), (4, 'a'), (4, 'b');
            """
        );

        Assert.That(
            Access(users),
            Is.EqualTo([$"vision {Vision}", "plain none", "partly ,aes-128-gcm lost", "excluded off", "direct lost"])
        );
    }

    [Test]
    public void PasarGuard_serves_the_inbounds_of_enabled_groups_unless_the_admin_is_cut_off()
    {
        const string Proxies = """
            '{"vless": {"id": "a", "flow": "outdated"}, "shadowsocks": {"password": "b", "method": "aes-256-gcm"},
              "hysteria": {"auth": "c"} }'
            """;
        var users = Read(
            $$"""
            CREATE TABLE jwt (id, secret_key);
            CREATE TABLE admin_roles (id, disconnect_users_when_limited, disconnect_users_when_disabled);
            INSERT INTO admin_roles VALUES (1, 'f', 't');
            CREATE TABLE admins (id, status, role_id);
            INSERT INTO admins VALUES (1, 'limited', 1), (2, 'disabled', 1);
            CREATE TABLE core_configs (id, config);
            INSERT INTO core_configs VALUES (1, '{"padding": "{{new string(' ', 70_000)}}", "inbounds": [
              {"tag": "v", "protocol": "vless", "settings": {"flow": "{{Vision}}"}, "streamSettings": {{Tls}} },
              {"tag": "s", "protocol": "shadowsocks"}, {"tag": "h", "protocol": "hysteria"}]}');
            CREATE TABLE inbounds (id, tag);
            INSERT INTO inbounds VALUES (1, 'v'), (2, 's'), (3, 'h'), (4, 'deleted');
            CREATE TABLE groups (id, name, is_disabled);
            INSERT INTO groups VALUES (1, 'main', 0), (2, 'closed', 1), (3, 'more', 0), (4, 'empty', 0);
            CREATE TABLE inbounds_groups_association (inbound_id, group_id);
            INSERT INTO inbounds_groups_association VALUES (1, 1), (3, 2), (2, 3), (3, 3), (4, 4);
            CREATE TABLE users_groups_association (user_id, groups_id);
            INSERT INTO users_groups_association VALUES (1, 1), (1, 2), (2, 1), (4, 2), (5, 3), (6, 4);
            CREATE TABLE users (id, username, admin_id, proxy_settings);
            INSERT INTO users VALUES (1, 'ordinary', 1, {{Proxies}}), (2, 'resold', 2, {{Proxies}}), (3, 'ungrouped', NULL, {{Proxies}}),
              (4, 'closed', NULL, {{Proxies}}), (5, 'hysteria', NULL, {{Proxies}}), (6, 'empty', NULL, {{Proxies}});
            """
        );

        Assert.That(
            Access(users),
            Is.EqualTo([$"ordinary {Vision}", $"resold {Vision} off", "ungrouped off", "closed off", "hysteria ,aes-256-gcm", "empty off"])
        );
        Assert.That(users["ordinary"].Record.Groups, Is.EqualTo("main"));
        Assert.That(FleetUser.From(users["hysteria"].Record).CredentialFor("hysteria"), Is.EqualTo("c"));
        Assert.That(users["resold"].Notes, Has.One.Contains("admin is disabled"));
    }

    [Test]
    public void The_third_3x_ui_serves_the_clients_of_its_tables()
    {
        var users = Read(
            $$"""
            CREATE TABLE inbounds (id, enable, protocol, settings, stream_settings, disable_flow);
            INSERT INTO inbounds VALUES (1, 1, 'vless', '{"clients": [{"email": "deleted", "id": "x"}]}', '{{Tls}}', 0),
              (2, 1, 'vless', '{}', '{"network": "ws"}', 0), (3, 1, 'vless', '{}', '{{Tls}}', 1);
            CREATE TABLE clients (id, email, uuid, total_gb, expiry_time, sub_id, enable);
            INSERT INTO clients VALUES (1, 'vision', 'a', 0, 0, '', 1), (2, 'waiting', '{{Id(2)}}', 50, 4102444800000, 'sub', 1),
              (3, 'websocket', 'c', 0, 0, '', 1), (4, 'mixed', 'd', 0, 0, '', 1), (5, 'stopped', 'e', 0, 0, '', 1);
            CREATE TABLE client_inbounds (client_id, inbound_id, flow_override);
            INSERT INTO client_inbounds VALUES (1, 1, '{{Vision}}-udp443'), (1, 2, ''), (2, 9, ''), (3, 2, ''),
              (4, 1, '{{Vision}}'), (4, 3, '{{Vision}}'), (5, 1, '');
            CREATE TABLE client_traffics (email, enable, up, down);
            INSERT INTO client_traffics VALUES ('waiting', 1, 1, 9), ('stopped', 0, 0, 0);
            """
        );

        Assert.That(Access(users), Is.EqualTo([$"vision {Vision}", "waiting off", "websocket", "mixed lost", "stopped none off"]));
        var waiting = users["waiting"].Record;
        Assert.That(
            (waiting.Id, waiting.QuotaBytes, waiting.UsedBytes, waiting.ExpiresUnixMs, waiting.PanelToken),
            Is.EqualTo((Id(2), 50UL, 10UL, 4_102_444_800_000, "sub"))
        );
    }

    [TestCase("id", "user_id", "1")]
    [TestCase("t_id", "user_id", "1")]
    [TestCase("t_id", "user_uuid", "u1")]
    public void Remnawave_serves_the_inbounds_of_squads(string key, string memberKey, string member)
    {
        var users = Read(
            $$"""
            CREATE TABLE users ({{key}}, uuid, username, short_uuid, vless_uuid, traffic_limit_bytes, expire_at);
            INSERT INTO users VALUES (1, 'u1', 'member', 's1', 'a', 50, '2026-01-01 00:00:00.000'), (2, 'u2', 'alone', 's2', 'b', 0, NULL);
            CREATE TABLE user_traffic ({{key}}, used_traffic_bytes);
            INSERT INTO user_traffic VALUES (1, 7);
            CREATE TABLE internal_squads (uuid, name);
            INSERT INTO internal_squads VALUES ('q', 'Default-Squad');
            CREATE TABLE internal_squad_members (internal_squad_uuid, {{memberKey}});
            INSERT INTO internal_squad_members VALUES ('q', '{{member}}');
            CREATE TABLE internal_squad_inbounds (internal_squad_uuid, inbound_uuid);
            INSERT INTO internal_squad_inbounds VALUES ('q', 'i');
            CREATE TABLE config_profile_inbounds (uuid, type, network, security, raw_inbound);
            INSERT INTO config_profile_inbounds VALUES ('i', 'vless', 'raw', 'reality', '{"settings": {} }');
            """
        );

        Assert.That(Access(users), Is.EqualTo([$"member {Vision}", "alone off"]));
        var user = users["member"].Record;
        Assert.That(
            (user.Groups, user.QuotaBytes, user.UsedBytes, user.ExpiresUnixMs, user.PanelToken),
            Is.EqualTo(("default-squad", 50UL, 7UL, Now, "s1"))
        );
    }

    [TestCase("""{ "username": "u", "proxies": { "vless": { "id": "a", "flow": "" } }, "inbounds": { "vless": ["t"] } }""", "u none")]
    [TestCase("""{ "username": "u", "proxies": { "vless": { "id": "a" } }, "inbounds": { "vless": [] } }""", "u off")]
    [TestCase("""{ "username": "u", "proxy_settings": { "vless": { "id": "a" }, "hysteria": { "auth": "b" } }, "group_ids": [1] }""", "u")]
    [TestCase("""{ "username": "u", "proxy_settings": { "vless": { "id": "a" } }, "group_ids": [] }""", "u off")]
    [TestCase("""{ "username": "u", "vlessUuid": "a", "activeInternalSquads": [] }""", "u off")]
    [TestCase("""{ "client": { "email": "u", "id": "a", "flow": "xtls-rprx-vision" }, "inboundIds": [1] }""", "u xtls-rprx-vision")]
    [TestCase("""{ "client": { "email": "u", "password": "a" }, "inboundIds": null }""", "u off")]
    [TestCase("""{ "protocol": "vless", "settings": { "clients": [{ "email": "u", "id": "a" }] } }""", "u none")]
    public void Responses_and_exports_keep_what_they_say_about_access(string item, string access) =>
        Assert.That(Access(Read($"[{item}]")), Is.EqualTo([access]));

    [Test]
    public void An_exported_inbound_has_usage_and_its_cipher()
    {
        PanelUser user = Read(
            """
            { "id": 4, "enable": true, "expiryTime": 0, "clientStats": [{ "email": "anna", "enable": true, "up": 1, "down": 2 }],
              "protocol": "shadowsocks",
              "settings": "{\"method\": \"aes-256-gcm\", \"clients\": [{\"email\": \"anna\", \"password\": \"p\"}]}" }
            """
        )["anna"];

        Assert.That(
            (user.Record.UsedBytes, user.Record.ShadowsocksPassword, user.Record.LinkSettings),
            Is.EqualTo((3UL, "p", ",aes-256-gcm"))
        );
    }

    private static IEnumerable<string> Access(Dictionary<string, PanelUser> users) =>
        users.Values.Select(user =>
            string.Join(
                ' ',
                new[]
                {
                    user.Record.Name,
                    user.Error,
                    user.Record.LinkSettings,
                    user.Record.IsOff ? "off" : "",
                    user.Lost.Count > 0 ? "lost" : "",
                }.Where(part => !string.IsNullOrEmpty(part))
            )
        );
}
