using NexaLoak.Orchestrator.Up.Preflight;
using NexaLoak.Orchestrator.Xray.Config;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Up;

/// <summary>The warning about a WireGuard key that a new server would share.</summary>
internal sealed class SharedTunnelsTests
{
    [TestCase("wireguard", "${sealed:fedcba9876543210}", true)]
    [TestCase("WireGuard", "${sealed:0123456789abcdef}", true)]
    [TestCase("wireguard", "${file:warp}", false)]
    [TestCase("freedom", "", false)]
    public void Only_a_key_that_is_the_same_on_all_servers_is_a_warning(string protocol, string key, bool warns)
    {
        var config = OperatorDocument.Parse(
            $$"""
            { "inbounds": [{ "protocol": "vless", "port": 443, "settings": { "decryption": "none" } }],
              "outbounds": [{ "tag": "warp", "protocol": "{{protocol}}", "settings": { "secretKey": "{{key}}" } }] }
            """,
            "the config"
        );

        Assert.That(SharedTunnels.WarnOf(config, ["n2", "n3"]), warns ? Does.Contain("n2 and n3").And.Contain("outbound warp") : Is.Null);
        Assert.That(SharedTunnels.WarnOf(config, []), Is.Null);
    }
}
