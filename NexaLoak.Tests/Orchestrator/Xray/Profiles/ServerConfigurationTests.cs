using System.Net;
using System.Runtime.Versioning;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Tests.Orchestrator.Vpn;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Xray.Profiles;

/// <summary>What servers run by, made of the examples in the docs: as it was when it was last looked at.</summary>
[UnsupportedOSPlatform("windows")]
public sealed class ServerConfigurationTests
{
    private static readonly FleetData Fleet = FleetData.Empty with
    {
        Users = FleetUsers.None with { Users = FleetUsers.None.Users.Add("anna", new FleetUser { Name = "anna", Number = 1, Id = "3f0c7b4e-7e1c-4b0c-9d6e-0a4b5a0f9f11" }) },
        Bans = FleetData.Empty.Bans with { Page = "4f1c9a" },
    };

    [TestCase(0, false, "v2ray-server.json")]
    [TestCase(1, true, "xray-server.json")]
    public async Task An_example_becomes_a_configuration(int example, bool isXray, string golden)
    {
        string docs = await File.ReadAllTextAsync(Path.Combine(Repository.Root, "docs", "guides/vpn-config.md"));
        string document = docs.Split("```json\n")[example + 1].Split("```")[0];
        OperatorDocument template = OperatorDocument.Parse(document, "docs/guides/vpn-config.md").With([new(Placeholders.Reality, "KEY")]);
        using var folder = new TempDirectory();
        using var launcher = new ChildLauncher();
        var site = new VpnSite("n1", IPAddress.Parse("203.0.113.1"), folder.Path, "/data", []) { Machine = () => [], Page = "/data/page.sock", UsersSocket = "/data/users.sock", GateSocket = "/data/gate.sock" };
        var settings = new VpnSettings(443) { Engine = isXray ? EngineKind.Xray : EngineKind.V2Ray };
        var certificate = new CertificateFile(site with { RuntimeDirectory = folder.Path }, new FakeCertificate { Pem = "PEM" });
        var configurator = new VpnConfigurator(
            settings, site, launcher, new EngineShelf(settings, site, launcher, new FleetState()), certificate, TimeProvider.System);

        string configuration = configurator.Merge(template, ["10.0.0.0/8"], Fleet);

        GoldenFile.Check(golden, configuration.Replace(folder.Path, "/folder", StringComparison.Ordinal));
    }
}
