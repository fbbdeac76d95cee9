using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Tests.Orchestrator.Api;
using NexaLoak.Tests.Orchestrator.Vpn.Keys;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn;

[Platform("Linux")]
[Parallelizable]
[Slow]
public sealed class FirstTemplateTests
{
    /// <summary>Otherwise the engines do not serve the page, and the next start of a node restarts its engine to add it.</summary>
    [Test]
    [Long]
    public async Task The_probe_page_exists_before_a_new_fleet_has_its_first_config()
    {
        // The leader chooses the page within a second, so the test holds that command back.
        var release = new TaskCompletionSource();
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync(observe: command =>
        {
            if (command.OpenPage is not null && !release.Task.IsCompleted)
            {
                throw new CommandRefusedException("The test holds it back.");
            }
        });
        VpnTemplateService service = fleet.Node.Services.GetRequiredService<VpnTemplateService>();
        Task SetAsync() => service.SetAsync(new VpnTemplateRequest(KeyLog.Template()), "test", basedOn: null, CancellationToken.None);

        Assert.That((await Assert.ThrowsAsync<OperatorException>(SetAsync))!.Error, Is.EqualTo(ApiError.NoLeader));
        Assert.That(fleet.State.LatestDocument.Version, Is.Zero);

        release.SetResult();
        await SetAsync();

        FleetData state = fleet.State;
        Assert.That(state.LatestDocument.Version, Is.EqualTo(1));
        Assert.That(state.Bans.Page, Is.Not.Empty);
    }
}
