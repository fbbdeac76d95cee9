using NUnit.Framework;

namespace NexaLoak.Tests.Acceptance;

/// <summary>A voter's data directory fills up.</summary>
[FaultCampaign]
public sealed class FullDiskTests : FleetFixture
{
    private const string Data = "/var/lib/nexaloak";

    [Test]
    public async Task The_server_keeps_its_users_and_catches_up_when_it_has_room_again()
    {
        Server full = await World.ServerAsync("n3");
        await full.RunAsync(
            $"""
            systemctl stop nexaloak nexaloak-data-plane
            cp -a {Data} data
            mount -t tmpfs -o size=400m tmpfs {Data}
            cp -a data/. {Data}
            systemctl start nexaloak
            """
        );
        await FirstFleet.AssertServesAsync(World, Subscription, FirstFleet.Servers);
        using VpnClient alice = await VpnClient.SubscribeAsync(World, Subscription, full.Address);

        await full.RunAsync($"! cat /dev/zero >{Data}/fill");
        await N1.RunAsync("for user in $(seq 15); do nexaloak users add u$user --note $(printf %0400d 0); done");
        Uri bob = FirstFleet.SubscriptionIn(await N1.RunAsync("nexaloak users add bob"));

        await FirstFleet.AssertServesAsync(World, bob, "n1", "n2");
        Assert.That(await alice.LoadPageAsync(), Is.EqualTo(full.Address), "the engine outlives its node's disk");
        await N1.WaitForStatusAsync("Needs you");

        await full.RunAsync($"rm {Data}/fill");
        await FirstFleet.AssertServesAsync(World, bob, FirstFleet.Servers);
    }
}
