using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Server;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Xray;

/// <summary>The links by which phone apps take a server in, letter by letter as they read them.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class ClientLinkTests
{
    private const string Id = "3f0c7b4e-7e1c-4b0c-9d6e-0a4b5a0f9f11";
    private const string Host = "vpn.example.com";

    [TestCase("""{ "protocol": "vless", "port": 443, "settings": { "clients": [{ "id": "${user}" }] } }""", "vless://ID@HOST:443?encryption=none&security=none&type=tcp#Anna%20%26%20co")]
    [TestCase(
        """{ "protocol": "VLESS", "port": 443, "settings": { "clients": [{ "id": "${user}", "flow": "xtls-rprx-vision" }] }, "streamSettings": { "security": "tls", "tlsSettings": { "alpn": ["h2", "http/1.1"] } } }""",
        "vless://ID@HOST:443?encryption=none&security=tls&type=tcp&sni=HOST&alpn=h2%2Chttp%2F1.1&fp=chrome&flow=xtls-rprx-vision#Anna%20%26%20co")]
    [TestCase(
        """{ "protocol": "vless", "port": 8443, "settings": { "clients": [{ "id": "${user}" }] }, "streamSettings": { "network": "ws", "security": "tls", "wsSettings": { "path": "/p?ed=2048", "headers": { "Host": "cdn.example.com" } }, "tlsSettings": { "serverName": "cdn.example.com" } } }""",
        "vless://ID@HOST:8443?encryption=none&security=tls&type=ws&path=%2Fp%3Fed%3D2048&host=cdn.example.com&sni=cdn.example.com&alpn=http%2F1.1&fp=chrome#Anna%20%26%20co")]
    [TestCase(
        """{ "protocol": "trojan", "port": 443, "settings": { "clients": [{ "password": "${user}" }] }, "streamSettings": { "security": "tls" } }""",
        "trojan://ID@HOST:443?security=tls&type=tcp&sni=HOST&fp=chrome#Anna%20%26%20co")]
    public void A_link_says_how_to_connect(string inbound, string expected) =>
        Assert.That(Links(inbound).Single(), Is.EqualTo(expected.Replace("ID", Id, StringComparison.Ordinal).Replace("HOST", Host, StringComparison.Ordinal)));

    [Test]
    public void An_inbound_behind_another_one_is_reached_through_that()
    {
        IReadOnlyList<string> links = Links("""
            { "tag": "tcp", "protocol": "vless", "port": 443, "settings": { "clients": [{ "id": "${user}" }], "fallbacks": [{ "path": "/p", "dest": 19444, "xver": 1 }] }, "streamSettings": { "security": "tls" } },
            { "tag": "ws", "protocol": "vless", "listen": "127.0.0.1", "port": 19444, "settings": { "clients": [{ "id": "${user}" }] }, "streamSettings": { "network": "ws", "wsSettings": { "path": "/p", "acceptProxyProtocol": true } } },
            { "tag": "lost", "protocol": "vless", "listen": "127.0.0.1", "port": 19445, "settings": { "clients": [{ "id": "${user}" }] } }
            """);

        Assert.That(links, Has.Count.EqualTo(2), "nobody gets to the last one from outside");
        Assert.That(links[1], Is.EqualTo($"vless://{Id}@{Host}:443?encryption=none&security=tls&type=ws&path=%2Fp&sni={Host}&alpn=http%2F1.1&fp=chrome#Anna%20%26%20co%20ws"));
    }

    [Test]
    public void Users_have_links_to_what_is_for_their_groups() => Assert.That(
        Links("""
            { "tag": "a", "protocol": "vless", "port": 1, "settings": { "clients": [{ "id": "${user:a}" }] } },
            { "tag": "b", "protocol": "vless", "port": 2, "settings": { "clients": [{ "id": "${user:a}" }, { "id": "${user:b}", "flow": "xtls-rprx-vision" }] },
              "streamSettings": { "security": "tls" } }
            """),
        Is.EqualTo([$"vless://{Id}@{Host}:2?encryption=none&security=tls&type=tcp&sni={Host}&fp=chrome&flow=xtls-rprx-vision#Anna%20%26%20co"]));

    // The key pair of RFC 7748, section 6.1.
    [Test]
    public void Of_REALITYs_key_the_link_has_the_public_part()
    {
        string own = Base64Url("77076d0a7318a57d3c16c17251b26645f4b03a25a1e4a0b2b8a3f1f0e8f6b1a0");
        string link = Links(
            $$"""{ "protocol": "vless", "port": 443, "settings": { "clients": [{ "id": "${user}" }] }, "streamSettings": { "security": "reality", "realitySettings": { "privateKey": "{{own}}", "serverNames": ["www.example.com"], "shortIds": ["ab"] } } }""").Single();

        Assert.That(link, Does.Contain("&sni=www.example.com&fp=chrome&pbk=").And.Contain("&sid=ab#").And.Not.Contain(own));
    }

    [Test]
    public void VMess_has_a_form_of_its_own()
    {
        string link = Links("""{ "protocol": "vmess", "port": 443, "settings": { "clients": [{ "id": "${user}" }] } }""").Single();
        JsonNode fields = JsonNode.Parse(Encoding.UTF8.GetString(Convert.FromBase64String(link["vmess://".Length..])))!;

        Assert.That(((string?)fields["add"], (string?)fields["port"], (string?)fields["id"], (string?)fields["net"], (string?)fields["ps"]), Is.EqualTo((Host, "443", Id, "tcp", "Anna & co")));
    }

    [TestCase("""{ "protocol": "vless", "settings": { "clients": [{ "id": "3f0c7b4e-7e1c-4b0c-9d6e-0a4b5a0f9f11" }] } }""")]
    [TestCase("""{ "protocol": "socks", "settings": { "clients": [{ "id": "${user}" }] } }""")]
    [TestCase("""{ "protocol": "vless" }""")]
    public void Other_inbounds_have_none(string inbound) => Assert.That(Links(inbound), Is.Empty);

    private static IReadOnlyList<string> Links(string inbound) => [.. ClientServer.In(UserLists.Read($$"""{ "inbounds": [{{inbound}}] }"""), new FleetUser { Name = "", Number = 1, Id = Id, Groups = "b" }, Host, Host, "Anna & co").Select(ClientLinks.Of)];

    private static string Base64Url(string hex) => System.Buffers.Text.Base64Url.EncodeToString(Convert.FromHexString(hex));
}
