using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NUnit.Framework;
using static NexaLoak.Tests.Simulation.Fleet.FaultKind;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The leader's diagnosis of each kind of fault alone, and of pairs.</summary>
[Long]
internal sealed class RootCauseTests
{
    private static readonly TimeSpan Start = TimeSpan.FromHours(6);
    private static readonly TimeSpan Duration = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan End = Duration + TimeSpan.FromMinutes(6);

    // The findings that may ask the operator to act. The fleet handles every other kind of fault alone.
    private static readonly Dictionary<FaultKind, string[]> Expected = new()
    {
        [Crash] = ["servers_crashed"],
        [Takeover] = ["servers_crashed", "contact_lost"],
        [EngineHang] = ["check_fails", "vpn_down"],
        [EgressLoss] = ["check_fails", "target_check_fails"],
        [Ipv6Loss] = ["ipv6_unreachable"],
        [Partition] = ["contact_lost"],
        [OneWayPartition] = ["contact_lost"],
        [LeaderLinkCut] = ["contact_lost"],
        [ClockJump] = ["clock_differs"],
        [Ban] = ["servers_banned", "ban_suspected"],
        [AddressChange] = ["servers_crashed"], // In some variants of these four, the server is off during the change.
        [AddressSwap] = ["servers_crashed", "contact_lost"],
        [AddressGoesToStranger] = ["stranger_at_address", "contact_lost"],
        [AllVotersMove] = ["servers_crashed"],
        [SpareAddressLost] = ["spare_unreachable"],
        [DnsOutage] = ["dns_failing", "provider_unusable", "provider_unusable_on"],
        [DnsBlocked] = ["dns_failing", "provider_unusable", "provider_unusable_on"],
        [CloudOutage] = ["provider_unusable", "provider_unusable_on"],
        [FalseTrafficReport] = ["implausible_traffic"],
        [BadCloudConfig] = ["provider_unusable", "provider_unusable_on", "server_degraded"],
        [BadVpnConfig] = ["rolled_back"],
        [BadEngine] = ["rolled_back"],
        [GoodPackage] = ["upgrade_installed"],
        [BadPackage] = ["upgrade_stopped"],
        [Restore] = ["deletions_on_hold"],
    };

    // Fleets, victims and variants. Together they cover every choice that a fault makes by its pick.
    private static readonly (int Servers, FaultTarget Target, int Pick, bool IsPermanent)[] Draws =
    [
        (1, FaultTarget.Any, 0, false),
        (3, FaultTarget.Any, 2, false),
        (5, FaultTarget.Any, 4, false),
        (3, FaultTarget.Leader, 1_000, false),
        (5, FaultTarget.Leader, 1_001, true),
        (5, FaultTarget.Rented, 2_002, true),
        (5, FaultTarget.Voter, 3_003, false),
        (3, FaultTarget.Own, 4_001, true),
    ];

    // These end with their fault, and are visible at once on a server that does not lead.
    private static readonly FaultKind[] Lasting = [Crash, EngineHang, EgressLoss, Partition, ClockJump, Ban, DnsOutage];

    // These need the operator after ten minutes too.
    private static readonly FaultKind[] Others =
    [
        Ipv6Loss,
        OneWayPartition,
        DnsBlocked,
        CloudOutage,
        BadCloudConfig,
        FalseTrafficReport,
        BadVpnConfig,
        BadEngine,
    ];

    private static IEnumerable<TestCaseData> Pairs =>
        from first in Lasting
        from second in Lasting.Concat(Others)
        where first < second || Others.Contains(second)
        where (first, second) != (EngineHang, EgressLoss) // The injector breaks one engine at a time.
        where (first, second) is not ((Partition, OneWayPartition) or (DnsOutage, DnsBlocked)) // These have the same symptom.
        from isSameServer in (bool[])[false, true]
        where !isSameServer || (first is EngineHang or EgressLoss && second is ClockJump)
        select new TestCaseData(first, second, isSameServer);

    [Test]
    public void One_fault_asks_for_one_remedy_at_a_time([Values] FaultKind kind)
    {
        bool isInjected = false;
        using IDisposable all = Assert.EnterMultipleScope();
        foreach ((int size, FaultTarget target, int pick, bool isPermanent) in Draws)
        {
            int servers = kind is Takeover ? 2 : size;
            var fault = new Fault(Start, kind, target, pick, Duration, isPermanent);
            var scenario = new FleetScenario(Seed: 1, Days: 1, servers)
            {
                HasCloud = servers == 5,
                Ipv6Interval = 1,
                SpareAddresses = kind is SpareAddressLost ? 1 : 0,
                Faults = [fault],
            };
            (FleetResult result, List<Sample> samples) = Watch(scenario);
            string context = $"{servers} servers, {fault}:\n{string.Join('\n', samples.DistinctBy(sample => sample.Text))}";
            isInjected |= result.Seen.Contains($"fault {kind}");

            Assert.That(result.Violation, Is.Null, result.Describe());
            Assert.That(samples.SelectMany(sample => sample.Urgent).Distinct(), Is.SubsetOf(Expected.GetValueOrDefault(kind, [])), context);
            Assert.That(samples.Max(sample => sample.Urgent.Length), Is.LessThanOrEqualTo(1), context);
            if (Lasting.Contains(kind) && (servers, target) is (3, FaultTarget.Any))
            {
                Assert.That(
                    samples.First(sample => sample.Causes.Length > 0).After,
                    Is.LessThanOrEqualTo(TimeSpan.FromMinutes(1)),
                    context
                );
                Assert.That(samples.Last(sample => sample.After < Duration).Urgent, Has.Length.EqualTo(1), context);
                Assert.That(samples[^1].Causes, Is.Empty, context);
            }
        }

        Assert.That(isInjected, Is.True);
    }

    [TestCaseSource(nameof(Pairs))]
    public void Neither_of_two_faults_hides_the_other(FaultKind first, FaultKind second, bool isSameServer)
    {
        // Only a voter uses providers, and the fleet replaces a rented server alone.
        bool isOfProvider = second is DnsBlocked or CloudOutage or BadCloudConfig;
        var one = new Fault(Start, first, FaultTarget.Own, Pick: isOfProvider ? 2 : 4, Duration, IsPermanent: false);
        int pick =
            isSameServer ? one.Pick
            : second is DnsBlocked ? 1
            : isOfProvider ? 0
            : 3;
        Fault other = one with { At = Start + TimeSpan.FromSeconds(1), Kind = second, Pick = pick };

        (FleetResult result, List<Sample> samples) = Watch(
            new FleetScenario(Seed: 1, Days: 1, Servers: 5)
            {
                HasCloud = second is CloudOutage or BadCloudConfig,
                Ipv6Interval = 1,
                Faults = [one, other],
            }
        );

        Sample last = samples.Last(sample => sample.After < Duration);
        Assert.That(result.Violation, Is.Null, result.Describe());

        // With a cloud, the fleet handles a ban alone.
        string?[] shown =
        [
            .. last
                .Causes.Where(cause => cause.Level == VerdictLevel.NeedsYou || cause.Problem.Code == "servers_banned")
                .Select(cause => cause.Problem.Code),
        ];
        Assert.That(shown, Has.Length.EqualTo(2), last.Text);
        Assert.That(Names(shown[0], shown[1]) || Names(shown[1], shown[0]), last.Text);

        bool Names(string? ofFirst, string? ofSecond) => Expected[first].Contains(ofFirst) && Expected[second].Contains(ofSecond);
    }

    private static (FleetResult Result, List<Sample> Samples) Watch(FleetScenario scenario)
    {
        List<Sample> samples = [];
        FleetResult result = FleetRun.Run(scenario with { EndsAt = Start + End }, world =>
        {
            for (TimeSpan after = TimeSpan.Zero; after < End; after += TimeSpan.FromSeconds(after.TotalMinutes < 1 ? 5 : 30))
            {
                world.After(Start + after, () =>
                {
                    if (world.Log.ReadyLeader?.Get<StatusReader>().Summarize() is { } summary)
                    {
                        samples.Add(new Sample(world.Now - Start, [.. summary.Problems.Where(finding => finding.Cause is null)]));
                    }
                });
            }
        });
        return (result, samples);
    }

    private sealed record Sample(TimeSpan After, Verdict[] Causes)
    {
        public string?[] Urgent => [.. Causes.Where(cause => cause.Level == VerdictLevel.NeedsYou).Select(cause => cause.Problem.Code)];

        public string Text => string.Join(" | ", Causes.Select(cause => $"{cause.Headline}. {cause.You}"));

        public override string ToString() => $"{After}: {Text}";
    }
}
