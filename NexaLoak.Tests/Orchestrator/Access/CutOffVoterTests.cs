using Microsoft.Extensions.DependencyInjection;
using NexaLoak.Tests.Orchestrator.Api;
using NUnit.Framework;
using Raft.Core.Node;

namespace NexaLoak.Tests.Orchestrator.Access;

/// <summary>What a token gets from a voter that may have missed its removal.</summary>
[Slow]
public sealed class CutOffVoterTests
{
    [Test]
    public async Task Only_the_status_is_available_until_there_is_a_leader_again()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync(voters: 2);
        ApiClient client = fleet.Connect(0, await fleet.CreateTokenAsync("shop", "admin"));
        IRaft raft = fleet.ServicesOf(0).GetRequiredService<IRaft>();
        await Eventually.HoldsAsync(async () => (await client.V2Async("GET", "users")).Status == 200, "the voter knows the token");

        await fleet.StopNodeAsync(1);
        await Eventually.Holds(() => !raft.Status.IsReady, "the voter has lost its majority");
        Assert.That((await client.V2Async("GET", "users")).Outcome, Is.EqualTo("503 no_leader"));
        Assert.That((await client.V2Async("GET", "status")).Outcome, Is.EqualTo("200"));

        await fleet.StartNodeAsync(1);
        await Eventually.HoldsAsync(async () => (await client.V2Async("GET", "users")).Status == 200, "the token works again");
    }
}
