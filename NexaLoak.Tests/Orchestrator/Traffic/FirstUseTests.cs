using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;
using static NexaLoak.Tests.Orchestrator.Traffic.CountingFleet;

namespace NexaLoak.Tests.Orchestrator.Traffic;

/// <summary>What starts the period of an account that is on hold.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class FirstUseTests
{
    private const long ReportMs = 30_000;

    [TestCase(2_000UL, 1, false, TestName = "A latency test starts no period")]
    [TestCase(200_000UL, 3, false, TestName = "Three tests of every link start no period")]
    [TestCase(20_000UL, 300, false, TestName = "An idle app with fast probes starts no period")]
    [TestCase(3_000_000UL, 1, true, TestName = "A download starts the period")]
    [TestCase(100_000UL, 20, true, TestName = "Ten minutes on a very slow line start the period")]
    public void Traffic(ulong bytesPerReport, int reports, bool starts)
    {
        CountingFleet fleet = OnHold();

        for (int report = 0; report < reports; report++)
        {
            fleet.Pass(bytesPerReport, Start + (report * ReportMs), server: 1 + (report % 2));
        }

        Assert.That((fleet.Anna.HoldMs == 0, fleet.Anna.ExpiresUnixMs > Start), Is.EqualTo((starts, starts)));
    }

    [Test]
    public void A_connected_device_starts_no_period()
    {
        CountingFleet fleet = OnHold();
        var phone = new UserDevices { User = 1, Devices = { 7u } };

        fleet.Send(new Command { ReportDevices = new ReportDevices { Users = { phone } } });

        Assert.That(fleet.Anna.HoldMs, Is.EqualTo(30 * Day));
    }

    [Test]
    public void An_account_that_is_put_on_hold_again_survives_a_latency_test()
    {
        CountingFleet fleet = OnHold();
        fleet.Pass(3_000_000);
        Hold(fleet);

        fleet.Pass(2_000, Start + ReportMs);

        Assert.That(fleet.Anna.HoldMs, Is.EqualTo(30 * Day));
    }

    private static CountingFleet OnHold() => Hold(new CountingFleet());

    private static CountingFleet Hold(CountingFleet fleet)
    {
        var patch = new PatchUser
        {
            Name = "anna",
            HoldMs = 30 * Day,
            QuotaBytes = 0,
        };
        fleet.Send(new Command { PatchUser = patch });
        return fleet;
    }
}
