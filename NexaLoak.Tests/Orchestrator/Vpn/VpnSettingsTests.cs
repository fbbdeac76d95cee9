using System.Text.Json.Nodes;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Hosting;
using NexaLoak.Orchestrator.Xray.Config;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

/// <summary>Section <c>vpn</c> of a node's configuration.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class VpnSettingsTests
{
    [Test]
    public void A_port_alone_leaves_the_service_to_somebody_else()
    {
        using var files = new FleetFiles();

        Assert.That(NodeConfigurationReader.Read(files.Config).Vpn.Run, Is.EqualTo(VpnRun.Elsewhere));
    }

    [Test]
    public void Each_engine_has_its_unit_and_file()
    {
        using var files = new FleetFiles();
        files.Edit(root => root["vpn"] = new JsonObject { ["port"] = 443, ["run"] = "unit", ["engine"] = "xray" });

        VpnSettings expected = new(443) { Run = VpnRun.Unit, Engine = EngineKind.Xray, Unit = "xray.service", File = "/usr/local/etc/xray/config.json" };
        Assert.That(NodeConfigurationReader.Read(files.Config).Vpn, Is.EqualTo(expected));
    }

    [TestCase("run", "docker", "'docker' is not a run mode. Write child or unit")]
    [TestCase("engine", "sing-box", "'sing-box' is not an engine. Write v2ray or xray.")]
    [TestCase("program", "no/such", "there is no file ")]
    [TestCase("restart", "yes", "true or false is expected, not \"yes\".")]
    public void What_it_does_not_know_is_refused(string key, string value, string part)
    {
        using var files = new FleetFiles();
        files.Edit(root => root["vpn"]![key] = value);

        Assert.That(() => NodeConfigurationReader.Read(files.Config), Throws.TypeOf<OperatorException>().With.Message.Contains($"$.vpn.{key}: {part}"));
    }
}
