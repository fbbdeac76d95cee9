using NexaLoak.Orchestrator.Api.Pipeline;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Api;

/// <summary>A voter that has lost the majority.</summary>
[Platform("Linux")]
[Parallelizable]
[Long]
public sealed class NoLeaderTests
{
    [Test]
    public async Task Writes_are_retryable_and_reads_are_marked_as_stale()
    {
        await using EmbeddedFleet fleet = await EmbeddedFleet.StartAsync(voters: 3);
        ApiClient api = fleet.Connect();
        await fleet.StopNodeAsync(1);
        await fleet.StopNodeAsync(2);
        await Eventually.HoldsAsync(async () => (await api.SendAsync("GET", "readyz")).Status == 503, "the voter is not ready");

        // Until it has forgotten the leader, it sends a write there, whose outcome is then unknown.
        await Eventually.HoldsAsync(async () => (await api.SendAsync("GET", "api/v1/status")).Json["leader"] is null, "it has no leader");

        ApiReply[] replies = await Task.WhenAll(
            api.V2Async("POST", "users", """{ "name": "anna" }""", "key"),
            api.SendAsync("POST", "api/v1/users/add?name=bert"),
            api.V2Async("GET", "users")
        );

        Assert.That(replies.Select(reply => reply.Outcome), Is.EqualTo(["503 no_leader", "409 no_leader", "200"]));
        Assert.That(replies[0].Headers, Does.ContainKey("Retry-After"));
        Assert.That(replies[2].Headers, Does.ContainKey(RequestPipeline.StaleHeader));
        await fleet.StartNodeAsync(1);
        Assert.That((await api.V2Async("POST", "users", """{ "name": "anna" }""", "key")).Outcome, Is.EqualTo("201"));
    }
}
