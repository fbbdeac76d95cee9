using NexaLoak.Orchestrator.Features.Vpn.Keys;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Presets;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Xray;

internal sealed class LocalResourcesTests
{
    [TestCase("""{ "settings": { "fallbacks": [{ "dest": "/run/app.sock" }] } }""")]
    [TestCase("""{ "settings": { "fallbacks": [{ "dest": "${folder}" }] } }""")]
    [TestCase("""{ "settings": { "address": "run/app.sock", "network": "unix" } }""")]
    [TestCase("""{ "listen": "/run/app.sock,0666" }""")]
    [TestCase("""{ "streamSettings": { "wsSettings": { "path": "${file:note}" } } }""")]
    [TestCase("""{ "streamSettings": { "dsSettings": { "path": "app.sock" } } }""")]
    [TestCase("""{ "streamSettings": { "tlsSettings": { "MasterKeyLog": "keys" } } }""")]
    [TestCase("""{ "streamSettings": { "tlsSettings": { "masterKeyLog": "${tls}" } } }""")]
    [TestCase("""{ "streamSettings": { "tlsSettings": { "certificates": [{ "keyFile": "other.key" }] } } }""")]
    [TestCase("""{ "streamSettings": { "hysteriaSettings": { "masquerade": { "Dir": "." } } } }""")]
    [TestCase("""{ "streamSettings": { "hysteriaSettings": { "masquerade": { "type": "File" } } } }""")]
    [TestCase("""{ "future": { "url": "unix:///run/app.sock" } }""")]
    [TestCase("""{ "settings": { "fallbacks": [{ "dest": "@mine" }] } }""")]
    [TestCase("""{ "settings": { "fallbacks": [{ "dest": "\u0000mine" }] } }""")]
    [TestCase("""{ "settings": { "fallbacks": [{ "type": "unix", "dest": "app.sock" }] } }""")]
    [TestCase("""{ "streamSettings": { "realitySettings": { "target": "@@mine" } } }""")]
    [TestCase("""{ "listen": "@mine" }""")]
    public void A_file_or_socket_is_found_unless_the_config_has_it_already(string inbound)
    {
        string config = $$"""{ "inbounds": [{{inbound}}] }""";

        Assert.That(LocalResources.FindAdded("", config), Does.StartWith("$.inbounds[0]."));
        Assert.That(LocalResources.FindAdded(config, $$"""{ "inbounds": [{ "port": 1 }, {{inbound}}] }"""), Is.Null);
    }

    [Test]
    public void Presets_and_usual_settings_name_none()
    {
        const string Usual = """
            { "log": { "access": "none" }, "dns": { "servers": ["https://192.0.2.1/dns-query"] },
              "inbounds": [{ "settings": { "password": "@a/b=", "email": "@anna" },
                             "streamSettings": { "wsSettings": { "path": "/ws" } } }],
              "routing": { "rules": [{ "ip": ["192.0.2.0/24", "2001:db8::/32"] }] } }
            """;
        string capitals = Usual.Replace("wsSettings", "WSSettings").Replace("email", "Email").Replace("password", "Password");
        string[] configs = [Usual, capitals, PresetTemplates.Tls([]), PresetTemplates.Reality([], RealityOptions.From([]), 443)];

        Assert.That(configs.Select(config => LocalResources.FindAdded("", config)), Is.All.Null);
    }
}
