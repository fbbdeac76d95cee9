using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Provisioning;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Health;

/// <summary>A server that is alive but keeps failing its checks is replaced, if a new one can do better.</summary>
[Parallelizable(ParallelScope.All)]
[Slow]
public sealed class FailedServerReplacementTests
{
    [Test]
    public async Task A_server_whose_engine_stays_hung_is_replaced_after_the_restart_had_its_time()
    {
        await using var fleet = new RentingFleet();
        fleet.Start();
        Machine hung = await fleet.ProvisionAsync();
        long since = fleet.Time.GetUtcNow().ToUnixTimeMilliseconds();
        Fail(fleet, hung.Name, CheckStage.Engine);

        await fleet.UntilAsync(() => fleet.Machines.Any(machine => machine.Replaces == hung.Name), "a successor is ordered");
        Assert.That(fleet.Machines[^1].OrderedUnixMs - since, Is.GreaterThanOrEqualTo(120_000));
        await fleet.UntilAsync(() => fleet.Fleet.Nodes.GetValueOrDefault(hung.Name) is null or { RemovalDueUnixMs: not 0 }, "it leaves");
    }

    [TestCase(CheckStage.Users, false, "n2")]
    [TestCase(CheckStage.Certificate, false, "n2")]
    [TestCase(CheckStage.Handshake, true, "n2")]
    [TestCase(CheckStage.Engine, false, "n2", "n3")]
    public async Task No_server_is_ordered_if_it_would_not_help(int stage, bool isStopped, params string[] servers)
    {
        await using var fleet = new RentingFleet();
        fleet.Start();
        foreach (string server in servers)
        {
            fleet.Send(new Command { SteerService = new SteerService { Name = server, IsStopped = isStopped } });
            Fail(fleet, server, (CheckStage)stage);
        }

        await fleet.PassAsync(minutes: 4);
        Assert.That(fleet.Machines, Is.Empty);
    }

    private static void Fail(RentingFleet fleet, string server, CheckStage stage)
    {
        Assert.That(fleet.Send(new Command { JudgeChecks = new JudgeChecks { Name = server, Stage = stage, Detail = "it fails" } }).Accepted);
        Assert.That(fleet.Send(new Command { JudgeService = new JudgeService { Name = server, IsDown = true } }).Accepted);
    }
}
