using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Access;

/// <summary>What a token gets from a voter that may have missed its removal.</summary>
[Long]
public sealed class CutOffVoterTests
{
    [Test]
    public async Task Only_the_status_is_available_until_there_is_a_leader_again()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync(voters: 3);
        ApiClient client = fleet.Connect(0, await fleet.CreateTokenAsync("shop", "admin"));
        await Eventually.HoldsAsync(async () => (await client.V2Async("GET", "users")).Status == 200, "the voter knows the token");

        await fleet.StopNodeAsync(1);
        await fleet.StopNodeAsync(2);
        await Eventually.HoldsAsync(async () => (await client.V2Async("GET", "users")).Outcome == "503 no_leader", "the token is refused");
        Assert.That((await client.V2Async("GET", "status")).Outcome, Is.EqualTo("200"));

        await fleet.StartNodeAsync(1);
        await Eventually.HoldsAsync(async () => (await client.V2Async("GET", "users")).Status == 200, "the token works again");
    }
}
