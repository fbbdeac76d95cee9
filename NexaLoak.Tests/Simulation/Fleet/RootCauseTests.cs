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
        [Takeover] = ["servers_crashed", "vpn_down"], // A known defect: the latter, until the new leader has missed the old voter.
        [EngineHang] = ["check_fails", "vpn_down"],
        [EgressLoss] = ["check_fails", "target_check_fails"],
        [Ipv6Loss] = ["ipv6_unreachable"],
        [Partition] = ["contact_lost"],
        [OneWayPartition] = ["contact_lost"],
        [LeaderLinkCut] = ["contact_lost"],
        [ClockJump] = ["clock_differs"],
        [Ban] = ["servers_banned", "ban_suspected"],
        [SpareAddressLost] = ["spare_unreachable"],
        [DnsOutage] = ["dns_failing", "provider_unusable", "provider_unusable_on"],
        [DnsBlocked] = ["dns_failing", "provider_unusable", "provider_unusable_on"],
        [CloudOutage] = ["provider_unusable", "provider_unusable_on"],
        [FalseTrafficReport] = ["implausible_traffic"],
        [BadCloudConfig] = ["provider_unusable", "provider_unusable_on"],
        [BadVpnConfig] = ["rolled_back"],
        [BadEngine] = ["rolled_back"],
        [GoodPackage] = ["upgrade_installed"],
        [BadPackage] = ["upgrade_stopped"],
        [Restore] = ["unknown_server", "deletions_on_hold"],
    };

    // These are several causes: a wrong token for each of two providers, and a decision on each of two unknown servers and on deletions.
    private static readonly Dictionary<FaultKind, int> Causes = new() { [BadCloudConfig] = 2, [Restore] = 3 };

    // These end with their fault, and are visible at once on a server that does not lead.
    private static readonly FaultKind[] Lasting = [Crash, EngineHang, EgressLoss, Partition, ClockJump, Ban, DnsOutage];

    private static IEnumerable<TestCaseData> Pairs =>
        from first in Lasting
        from second in (FaultKind[])[.. Lasting, FalseTrafficReport, BadVpnConfig]
        where first < second && (first, second) != (EngineHang, EgressLoss) // The injector breaks one engine at a time.
        from isSameServer in (bool[])[false, true]
        where !isSameServer || (first is EngineHang or EgressLoss && second is ClockJump)
        select new TestCaseData(first, second, isSameServer);

    [Test]
    public void One_fault_asks_for_one_remedy_at_a_time([Values] FaultKind kind)
    {
        bool isInjected = false;
        foreach (int servers in kind is Takeover ? [2] : (int[])[1, 3, 5])
        {
            var fault = new Fault(Start, kind, FaultTarget.Any, Pick: servers - 1, Duration, IsPermanent: false);
            var scenario = new FleetScenario(Seed: 1, Days: 1, servers)
            {
                HasCloud = servers == 5,
                Ipv6Interval = 1,
                SpareAddresses = kind is SpareAddressLost ? 1 : 0,
                Faults = [fault],
            };
            (FleetResult result, List<Sample> samples) = Watch(scenario);
            string context = $"{servers} servers:\n{string.Join('\n', samples.DistinctBy(sample => sample.Text))}";
            isInjected |= result.Seen.Contains($"fault {kind}");

            Assert.That(result.Violation, Is.Null, result.Describe());
            Assert.That(samples.SelectMany(sample => sample.Urgent).Distinct(), Is.SubsetOf(Expected.GetValueOrDefault(kind, [])), context);
            Assert.That(samples.Max(sample => sample.Urgent.Length), Is.LessThanOrEqualTo(Causes.GetValueOrDefault(kind, 1)), context);
            if (Lasting.Contains(kind) && servers == 3)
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
        var one = new Fault(Start, first, FaultTarget.Any, Pick: 4, Duration, IsPermanent: false);
        Fault other = one with { At = Start + TimeSpan.FromSeconds(1), Kind = second, Pick = isSameServer ? 4 : 3 };

        (FleetResult result, List<Sample> samples) = Watch(
            new FleetScenario(Seed: 1, Days: 1, Servers: 5) { HasCloud = false, Faults = [one, other] }
        );

        Sample last = samples.Last(sample => sample.After < Duration);
        Assert.That(result.Violation, Is.Null, result.Describe());
        Assert.That(last.Urgent, Has.Length.EqualTo(2).And.One.AnyOf(Expected[first]).And.One.AnyOf(Expected[second]), last.Text);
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
