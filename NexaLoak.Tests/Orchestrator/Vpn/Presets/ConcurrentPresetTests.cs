using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Keys;
using NexaLoak.Orchestrator.Features.Vpn.Presets;
using NexaLoak.Orchestrator.Fleet.Vpn;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Xray.Presets;
using NexaLoak.Tests.Orchestrator.Api;
using NexaLoak.Tests.Orchestrator.Vpn.Keys;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Vpn.Presets;

/// <summary>A preset is derived from the current template, so it must not overwrite a change that came in between.</summary>
[Platform("Linux")]
[Parallelizable]
[Slow]
public sealed class ConcurrentPresetTests
{
    [Test]
    public async Task The_values_from_before_the_tls_preset_are_kept_while_names_are_rolled_out()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();
        string reality = PresetTemplates.Reality([], RealityOptions.From([]) with { HasReserves = true }, 443);
        VpnDocument tls = fleet.State.Vpn with { Version = 2, Text = PresetTemplates.Tls([]) };
        VpnRollout rollout = fleet.State.VpnRollout with
        {
            PreviousDocument = tls with { Version = 1, Text = reality },
            QueuedDocument = tls with { Version = 3, Names = ["go.example.org"] },
        };

        string again = fleet
            .Node.Services.GetRequiredService<PresetService>()
            .Render(new PresetRequest("reality"), fleet.State with { Vpn = tls, VpnRollout = rollout });

        Assert.That(again, Is.EqualTo(reality));
    }

    [Test]
    public async Task A_template_that_was_derived_from_a_replaced_version_is_refused()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync();
        VpnTemplateService templates = fleet.Node.Services.GetRequiredService<VpnTemplateService>();
        string first = KeyLog.Template();
        await templates.SetAsync(new(first), "test", basedOn: null, CancellationToken.None);
        await templates.SetAsync(new(first + " "), "test", basedOn: 1, CancellationToken.None);

        await Assert.ThatAsync(
            () => templates.SetAsync(new(first + "  "), "test", basedOn: 1, CancellationToken.None),
            Throws.TypeOf<OperatorException>()
        );
        Assert.That(fleet.State.LatestDocument.Text, Is.EqualTo(first + " "));
    }
}
