using System.Net;
using System.Runtime.Versioning;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Server;
using NexaLoak.Tests.Orchestrator.State;
using NexaLoak.Tests.Orchestrator.Vpn.Rollouts;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Engines;

/// <summary>The fleet runs Xray on a server whose settings name V2Ray.</summary>
[UnsupportedOSPlatform("windows")]
[Parallelizable]
public sealed class EngineKindTests
{
    [Test]
    public void V2Ray_is_not_given_REALITY()
    {
        var root = JsonNode.Parse("""{"inbounds":[{"streamSettings":{"Security":"reality"}}]}""")!.AsObject();
        string configuration = UserLists.Write(root, new Dictionary<string, ServedUser>());
        EngineKinds.RequireFeatures("Xray 26.7.28", configuration);
        Assert.That(
            () => EngineKinds.RequireFeatures("V2Ray 4.34.0", configuration),
            Throws.TypeOf<OperatorException>().With.Message.Contains("'nexaloak vpn engine install'")
        );
    }

    [Test]
    public async Task A_config_is_started_only_by_the_kind_that_it_was_made_for()
    {
        using var v2ray = new Script("echo V2Ray 4.34.0");
        using var xray = new Script("echo Xray 26.7.28");
        using var launcher = new ChildLauncher();
        var settings = new VpnSettings(443) { Run = VpnRun.Child, Program = v2ray.Program };
        var site = new VpnSite("n1", IPAddress.Loopback, v2ray.Folder, v2ray.Folder, [])
        {
            EngineFolder = Path.Combine(v2ray.Folder, "engines"),
        };
        FakeLog log = RolloutLog.Create(1);
        log.Require(new Command { RequestEngine = new RequestEngine { Name = "Xray 26.7.28" } });
        var shelf = new EngineShelf(settings, site, launcher, log.State);
        Assert.That(shelf.Kind, Is.EqualTo(EngineKind.V2Ray), "it serves on until Xray is here");
        Assert.That(() => StartAsync(shelf, EngineKind.Xray), Throws.TypeOf<OperatorException>().With.Message.Contains("has no Xray"));

        var unpacked = new UnpackedEngines(site.EngineFolder);
        Assert.That(
            () => unpacked.AddAsync(new EngineBuild("Xray 26.8.1", "amd64", "a", 1), xray.Program, launcher, default),
            Throws.TypeOf<OperatorException>().With.Message.Contains("is Xray 26.7.28")
        );
        await unpacked.AddAsync(new EngineBuild("Xray 26.7.28", "amd64", "a", 1), xray.Program, launcher, default);
        Assert.That(shelf.Kind, Is.EqualTo(EngineKind.Xray));
        Assert.That(await StartAsync(shelf, EngineKind.V2Ray), Is.EqualTo("V2Ray 4.34.0"), "as after a trial that failed");
        Assert.That(await StartAsync(shelf, EngineKind.Xray), Is.EqualTo("Xray 26.7.28"));

        var rebooted = new EngineShelf(settings with { Program = "/bin/true" }, site, launcher, new FakeLog().State);
        Assert.That(await StartAsync(rebooted, EngineKind.Xray), Is.EqualTo("Xray 26.7.28"), "without a leader or an engine of its own");

        async Task<string> StartAsync(EngineShelf engines, EngineKind kind)
        {
            var root = new JsonObject();
            EngineKinds.Mark(root, kind, settings.Engine);
            string file = Path.Combine(v2ray.Folder, "vpn.json");
            await File.WriteAllTextAsync(file, UserLists.Write(root, new Dictionary<string, ServedUser>()));
            return (await engines.TakeAsync(file, default)).Name;
        }
    }
}
