using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator;
using NexaLoak.Orchestrator.Compatibility.Marzban;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Compatibility.Marzban;

[Parallelizable]
public sealed class LostReadGuardTests
{
    [TestCase(30, true)]
    [TestCase(65, false)]
    public async Task The_minute_counts_from_the_change_of_the_leader_and_not_from_the_first_request(int seconds, bool isRefused)
    {
        var time = new ManualTimeProvider();
        var log = new FakeLog();
        var raft = new FakeRaft(log);
        using var guard = new LostReadGuard(raft, time, NullLogger<LostReadGuard>.Instance);
        await guard.StartAsync(CancellationToken.None);
        await time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(2));
        var user = new FleetUser
        {
            Name = "anna",
            Number = 1,
            Id = "",
            ExpiresUnixMs = 2_000,
        };

        // Like the opening of the takeover fence, this sends no event.
        raft.Alter(status => status with { Term = 1, Leader = raft.Id });
        await time.AdvanceSlowlyAsync(TimeSpan.FromSeconds(seconds));

        Assert.That(
            () => guard.Check(new UserRequest("anna", ExpiresAt: Timestamp.Of(1_000)), user, log.State.View.Fleet),
            isRefused ? Throws.InstanceOf<OperatorException>() : Throws.Nothing
        );
        await guard.StopAsync(CancellationToken.None);
    }
}
