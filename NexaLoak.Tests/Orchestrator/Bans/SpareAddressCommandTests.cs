using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>The commands of the guide, against a real node that proves its key at a second loopback address.</summary>
[Platform("Linux")]
[Parallelizable]
[Long]
internal sealed class SpareAddressCommandTests
{
    private const string Spare = "127.0.0.77";

    [Test]
    public async Task A_spare_address_is_tested_and_only_its_list_shows_it()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();

        Assert.That(await RunAsync("add", "n1", Spare), Does.Contain(Spare));
        await Eventually.Holds(() => fleet.State.Bans.Spares[Spare].State == SpareState.Ready, "n1 answers at its spare address");

        Assert.That(await RunAsync("list"), Does.Match($"^n1 +{Spare} +ready"));
        foreach (string path in (string[])["status", "servers", "bans"])
        {
            Assert.That((await fleet.Connect().V2Async("GET", path)).Json.ToJsonString(), Does.Contain("n1").And.Not.Contain(Spare));
        }

        await RunAsync("remove", "n1", Spare);
        Assert.That(await RunAsync("list"), Does.StartWith("There are no spare addresses."));

        async Task<string> RunAsync(params string[] arguments)
        {
            ProgramResult result = await ProgramRun.RunAsync(["address", "spare", .. arguments, "--config", fleet.Files.Config]);
            return result.Require();
        }
    }
}
