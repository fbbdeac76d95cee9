using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Provisioning;

[Parallelizable(ParallelScope.All)]
public sealed class EngineSupplyTests
{
    private static readonly VpnSettings Xray = new(443) { Run = VpnRun.Child, Engine = EngineKind.Xray };

    [Test]
    public async Task No_server_is_created_until_the_fleet_can_give_it_the_engine()
    {
        await using var fleet = new RentingFleet { Vpn = Xray };
        fleet.Start(more: "");
        Assert.That(
            () => fleet.ProvisionAsync(),
            Throws.TypeOf<OperatorException>().With.Message.Contains("'nexaloak vpn engine install'")
        );

        var build = new EngineBuildRecord
        {
            Architecture = EngineArchive.OwnArchitecture,
            Hash = new string('a', 64),
            Size = 1,
        };
        fleet.Send(
            new Command
            {
                RequestEngine = new RequestEngine { Name = "Xray 26.7.28", Builds = { build } },
            }
        );
        Assert.That(() => fleet.ProvisionAsync(), Throws.TypeOf<OperatorException>().With.Message.Contains("has no file of Xray 26.7.28"));
        Assert.That(fleet.Cloud.Made, Is.Zero);

        string file = Path.Combine(fleet.EngineFiles.CreateScratch(), "engine");
        await File.WriteAllTextAsync(file, "x");
        fleet.EngineFiles.Add(file, build.Hash);
        await fleet.ProvisionAsync();
        Assert.That(fleet.Cloud.Made, Is.EqualTo(1));
    }

    [Test]
    public async Task A_script_of_the_operator_may_bring_the_engine()
    {
        await using var fleet = new RentingFleet { Vpn = Xray };
        fleet.Start();
        await fleet.ProvisionAsync();
        Assert.That(fleet.Cloud.Made, Is.EqualTo(1));
    }
}
