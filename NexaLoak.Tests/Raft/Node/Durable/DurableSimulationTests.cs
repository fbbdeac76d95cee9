using System.Globalization;
using NUnit.Framework;

namespace NexaLoak.Tests.Node.Durable;

public sealed class DurableSimulationTests
{
    /// <summary><c>RAFT_DURABLE_SEEDS</c> sets the number of seeds.</summary>
    [Test]
    [Long]
    public void Commands_are_applied_exactly_once_through_crashes_power_cuts_and_membership_changes()
    {
        ulong seeds = ulong.Parse(Environment.GetEnvironmentVariable("RAFT_DURABLE_SEEDS") ?? "10", CultureInfo.InvariantCulture);
        List<DiskMachine.Step> crashedIn = [];
        int acknowledged = 0;
        for (ulong seed = 1; seed <= seeds; seed++)
        {
            using var run = new DurableRun(seed);
            try
            {
                run.Run();
            }
            catch (Exception error)
            {
                throw new InvalidOperationException($"Seed {seed} failed.", error);
            }

            crashedIn.AddRange(run.CrashedIn);
            acknowledged += run.Acknowledged;
        }

        TestContext.Out.WriteLine($"{acknowledged} commands acknowledged; crashes: {string.Join(", ", crashedIn.CountBy(step => step))}");
        Assert.That(crashedIn.Distinct(), Is.EquivalentTo(Enum.GetValues<DiskMachine.Step>()));
        Assert.That(acknowledged, Is.GreaterThan(50 * seeds));
    }
}
