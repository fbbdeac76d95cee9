using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Features.Vpn;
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
