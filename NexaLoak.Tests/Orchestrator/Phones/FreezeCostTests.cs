using NexaLoak.Benchmarks.Phones.Device;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Phones;

/// <summary>A freeze keeps no app from its subscription, and costs an unused phone little.</summary>
[Nightly]
internal sealed class FreezeCostTests() : PhoneFixture(servers: 1)
{
    [Test]
    public async Task Each_app_updates_without_the_tunnel() =>
        Assert.That(await Task.WhenAll(Apps.Select(app => FreezeCosts.UpdateKibibytesAsync(PhoneWith(app)))), Has.All.InRange(4, 16));

    [Test]
    public async Task An_unused_phone_keeps_its_quota()
    {
        (double Charged, double Line)[] megabytes = await Task.WhenAll(
            Apps.Select((app, index) => FreezeCosts.IdleAsync(Fleet, PhoneWith(app), index))
        );

        await TestContext.Error.WriteLineAsync(
            string.Join('\n', Apps.Zip(megabytes, (app, one) => $"{app}: {one.Charged:0}, {one.Line:0}"))
        );
        Assert.That(megabytes.Select(one => one.Charged), Has.All.AtMost(100));
        Assert.That(megabytes.Select(one => one.Line), Has.All.AtMost(200));
    }
}
