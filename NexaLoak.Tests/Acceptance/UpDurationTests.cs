using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>The time limit of <c>nexaloak up</c>. It runs alone, because other worlds would take its CPU.</summary>
[Acceptance]
[FaultCampaign]
[NonParallelizable]
public sealed class UpDurationTests
{
    [Test]
    public async Task A_client_is_served_within_three_minutes()
    {
        await using World world = await UpFleet.StartWorldAsync();
        UpFleet fleet = await UpFleet.BootAsync(world);

        (TimeSpan elapsed, _) = await fleet.FollowManualAsync();

        Assert.That(elapsed, Is.LessThan(TimeSpan.FromMinutes(3)));
    }

    [Test]
    public async Task One_line_on_a_server_serves_a_client_within_two_minutes()
    {
        await using World world = await World.StartAsync();
        await Releases.PublishNexaLoakAsync(world, await Releases.PublishXrayAsync(world));
        await world.ServerAsync("n1");

        (TimeSpan elapsed, _) = await OneLineTests.FollowManualAsync(world);

        Assert.That(elapsed, Is.LessThan(TimeSpan.FromMinutes(2)));
    }
}
