using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>Every address fault in turn, in small fleets without a cloud account.</summary>
[Long]
internal sealed class AddressSimulationTests
{
    private static readonly FaultKind[] Kinds =
    [
        FaultKind.AddressChange,
        FaultKind.SpareAddressLost,
        FaultKind.Ban,
        FaultKind.AddressGoesToStranger,
        FaultKind.AddressSwap,
        FaultKind.AllVotersMove,
    ];

    [Test]
    public void The_fleet_follows_and_uses_its_spares([Values(1, 2, 3)] int servers, [Values] bool hasNat)
    {
        IEnumerable<Fault> faults = Kinds.Select(
            (kind, index) =>
                new Fault(
                    TimeSpan.FromHours(7 + (3 * index)),
                    kind,
                    FaultTarget.Any,
                    1_001 * (servers + index),
                    TimeSpan.FromHours(1),
                    IsPermanent: true
                )
        );

        FleetResult result = FleetRun.Run(
            new FleetScenario(Seed: 1, Days: 1, servers)
            {
                HasCloud = false,
                HasNat = hasNat,
                SpareAddresses = 2,
                Ipv6Interval = 1,
                Faults = [.. faults],
            }
        );

        Assert.That(result.Violation, Is.Null, result.Describe());
        Assert.That(result.Seen, Is.SupersetOf([nameof(MoveServers), AddressCheck.SpareUsed, "removeSpareAddress"]));
    }

    [Test]
    public void The_only_server_is_not_moved_to_an_address_that_it_has_lost_again_behind_NAT()
    {
        var running = new Fault(TimeSpan.FromHours(7), FaultKind.AddressGoesToStranger, FaultTarget.Any, Pick: 0, TimeSpan.Zero, true);
        Fault rebooted = running with { At = running.At + TimeSpan.FromSeconds(3), Pick = 1_000 };

        FleetResult result = FleetRun.Run(
            new FleetScenario(Seed: 1, Days: 1, 1)
            {
                HasCloud = false,
                HasNat = true,
                Faults = [running, rebooted],
            }
        );

        Assert.That(result.Violation, Is.Null, result.Describe());
        Assert.That(result.Seen, Does.Contain(nameof(MoveServers)));
    }

    /// <summary>The last voter, or an exit node, is off for an hour.</summary>
    [Test]
    public void A_stranger_at_the_old_address_is_noticed([Values(3, 4)] int servers, [Values] bool hasNat)
    {
        int pick = 2_003 + servers;
        var fault = new Fault(TimeSpan.FromHours(7), FaultKind.AddressGoesToStranger, FaultTarget.Any, pick, TimeSpan.FromHours(1), true);

        FleetResult result = FleetRun.Run(
            new FleetScenario(Seed: 1, Days: 1, servers)
            {
                HasCloud = false,
                HasNat = hasNat,
                Faults = [fault],
            }
        );

        Assert.That(result.Violation, Is.Null, result.Describe());
        Assert.That(result.Seen, Is.SupersetOf([nameof(ReportStranger), nameof(MoveServers)]));
    }
}
