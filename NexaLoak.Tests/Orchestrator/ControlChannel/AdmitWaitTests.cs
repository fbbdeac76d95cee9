using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.ControlChannel;

[Platform(Include = "Linux", Reason = "Each server needs an address of 127.0.0.0/8 to itself.")]
[Parallelizable]
[Nightly]
internal sealed class AdmitWaitTests
{
    [Test]
    public async Task The_wait_continues_while_the_only_voter_restarts()
    {
        await using GrowingFleet fleet = await GrowingFleet.StartAsync();
        await fleet.AddAsync(2);
        await fleet.AddAsync(3);
        await Task.WhenAll(fleet.RunOf(2).TerminateAsync(), fleet.RunOf(3).TerminateAsync());
        using var admit = ProgramRun.Start("admit", "n2", "n3", "--authority", fleet.Authority, "--wait");
        await Eventually.Holds(() => admit.Text.Contains("may vote", StringComparison.Ordinal), "the servers are admitted");

        await fleet.RunOf(1).TerminateAsync();
        await Eventually.Holds(() => admit.HasExited || admit.ErrorText.Length > 0, "the command misses the voter");
        Array.ForEach([1, 2, 3], fleet.Start);

        (await admit.WaitAsync(ProgramRun.LongLimit)).Require();
        Assert.That(admit.Text, Does.Contain("Voters: n1, n2, n3."));
    }
}
