using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Xray.Config;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Xray;

/// <summary>Which geo files a config needs.</summary>
public sealed class GeoNamesTests
{
    [TestCase("""{ "domain": ["geosite:cn", "ext:geosite_IR.dat:ir"] }""", "geosite.dat geosite_IR.dat")]
    [TestCase("""{ "ip": "10.0.0.0/8,geoip:!ru,!ext-ip:a.dat:b" }""", "a.dat geoip.dat")]
    [TestCase("""{ "hosts": { "ext-domain:ads.dat:all@x": "127.0.0.1" } }""", "ads.dat")]
    [TestCase("""{ "domain": ["domain:geoip.example", "regexp:next:a:b"] }""", "")]
    public void Each_form_of_a_reference_is_found(string config, string files) =>
        Assert.That(string.Join(' ', GeoNames.In(JsonNode.Parse(config)!.AsObject())), Is.EqualTo(files));

    [TestCase("../a.dat")]
    [TestCase("/etc/a.dat")]
    [TestCase("node.key")]
    public void No_other_file_of_a_server_can_be_carried(string name) => Assert.That(RevisionInputs.IsFileName(name), Is.False);
}
