using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NUnit.Framework;
using static NexaLoak.Tests.Simulation.Fleet.FaultEpisode;
using static NexaLoak.Tests.Simulation.Fleet.FaultKind;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The diagnosis of each kind of fault, alone and in pairs: it is prompt, and following its remedy ends the fault.</summary>
internal sealed class RootCauseTests
{
    // Address faults take their victims from the operator's own servers. With this base, those are off for long, whatever their number.
    private const int LongMove = 2_100;

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    // The findings of the faults that may need the operator. The fleet handles every other kind alone.
    private static readonly Dictionary<FaultKind, string[]> Expected = new()
    {
        [Crash] = ["servers_crashed"],
        [Takeover] = ["voter_lost", "servers_crashed", "contact_lost"],
        [EngineHang] = ["check_fails", "vpn_down"],
        [EgressLoss] = ["check_fails", "target_check_fails"],
        [Ipv6Loss] = ["ipv6_unreachable"],
        [Partition] = ["contact_lost"],
        [OneWayPartition] = ["contact_lost"],
        [LeaderLinkCut] = ["contact_lost"],
        [ClockJump] = ["clock_differs"],
        [Ban] = ["fails_observers", "servers_banned", "ban_suspected"],
        [AddressChange] = ["servers_tested", "servers_crashed"], // In some variants of these four, the server is off during the change.
        [AddressSwap] = ["servers_tested", "no_majority", "servers_crashed", "contact_lost"],
        [AddressGoesToStranger] = ["servers_tested", "stranger_at_address", "contact_lost"],
        [AllVotersMove] = ["servers_tested", "servers_crashed"],
        [SpareAddressLost] = ["spare_unreachable"],
        [ObserverOutage] = ["observer_failing"],
        [DnsOutage] = ["dns_failing_briefly", "dns_failing", "provider_unusable", "provider_unusable_on"],
        [DnsBlocked] = ["dns_failing_briefly", "dns_failing", "provider_unusable", "provider_unusable_on"],
        [CloudOutage] = ["provider_unusable", "provider_unusable_on"],
        [FalseTrafficReport] = ["implausible_traffic"],
        [BadCloudConfig] = ["provider_unusable", "provider_unusable_on", "server_degraded", "provisioning_suspended"],
        [BadVpnConfig] = ["rolled_back"],
        [BadEngine] = ["rolled_back"],
        [GoodPackage] = ["installing", "installing_on", "upgrade_installed"],
        [BadPackage] = ["installing", "installing_on", "upgrade_stopped", "upgrade_installed"],
        [Restore] = ["deletions_on_hold", "awaiting_confirmation"],
    };

    // Fleets, victims and variants. Together they cover every choice that a fault makes by its pick. A brief fault ends before the visit.
    private static readonly (int Servers, FaultTarget Target, int Pick, bool IsPermanent, bool IsBrief)[] Draws =
    [
        (1, FaultTarget.Any, 0, false, false),
        (3, FaultTarget.Any, 2, false, true),
        (5, FaultTarget.Any, 4, false, false),
        (3, FaultTarget.Leader, 1_000, false, false),
        (5, FaultTarget.Leader, 1_001, true, false),
        (5, FaultTarget.Rented, 2_002, true, false),
        (5, FaultTarget.Voter, 3_003, false, false),
        (3, FaultTarget.Own, 4_001, true, false),
    ];

    private static IEnumerable<TestCaseData> AllPairs =>
        from first in Enum.GetValues<FaultKind>()
        from second in Enum.GetValues<FaultKind>()
        where first < second && CanCoincide(first, second)
        select new TestCaseData(first, second);

    private static IEnumerable<TestCaseData> PairsOfFindings => AllPairs.Where(pair => CountExpected(pair) == 2);

    private static IEnumerable<TestCaseData> PairsWithOneFinding => AllPairs.Where(pair => CountExpected(pair) == 1);

    [Test]
    public void A_common_fault_gives_one_finding_whose_remedy_ends_it([Values(Crash, EngineHang, DnsOutage)] FaultKind kind) =>
        Assert.That(
            CheckAlone(3, new Fault(Start, kind, FaultTarget.Own, Pick: 2, DurationOf(kind), IsPermanent: true)).AtVisit.Urgent,
            Is.Not.Empty
        );

    [Test]
    [Long]
    public void Each_fault_gives_one_finding_whose_remedy_ends_it([Values] FaultKind kind)
    {
        using IDisposable all = Assert.EnterMultipleScope();
        FaultEpisode[] episodes =
        [
            .. from draw in Draws
            let fault = new Fault(Start, kind, draw.Target, draw.Pick, draw.IsBrief ? 3 * Minute : DurationOf(kind), draw.IsPermanent)
            select CheckAlone(kind is Takeover ? 2 : draw.Servers, fault),
        ];

        Assert.That(episodes.SelectMany(episode => episode.Result.Seen), Does.Contain($"fault {kind}"));
        Assert.That(
            episodes.Any(episode => episode.AtVisit.Urgent.Length > 0),
            Is.EqualTo(Expected.ContainsKey(kind)),
            "Needs the operator."
        );
    }

    [Test]
    public void A_fault_does_not_hide_the_wrong_clock_of_its_server([Values(EngineHang, EgressLoss)] FaultKind kind)
    {
        var fault = new Fault(Start, kind, FaultTarget.Own, Pick: 2, DurationOf(kind), IsPermanent: false);
        CheckTogether(servers: 3, hasCloud: false, fault, fault with { Kind = ClockJump });
    }

    [TestCaseSource(nameof(PairsOfFindings))]
    [Long]
    public void Neither_of_two_faults_hides_the_other(FaultKind first, FaultKind second)
    {
        // A swap needs two servers. With a cloud, the operator has only the three voters, and the fleet replaces the others alone.
        bool hasCloud = NeedsCloud(first) || NeedsCloud(second);
        int servers = !hasCloud && (first is AddressSwap || second is AddressSwap) ? 7 : 5;
        TimeSpan duration = DurationOf(first, second);

        // The operator's commands need a leader, so they come before voters move.
        TimeSpan later = Start + TimeSpan.FromSeconds(1);
        (TimeSpan one, TimeSpan other) = first is AddressSwap or AllVotersMove && second >= Overuse ? (later, Start) : (Start, later);
        CheckTogether(servers, hasCloud, On(first, hasCloud ? 2 : 2 + (servers / 2), one), On(second, 3, other));

        // Only the leader notices a blocked provider, and only a server without a vote has a link to the leader.
        Fault On(FaultKind kind, int victim, TimeSpan at) =>
            new(
                at,
                kind,
                kind is DnsBlocked ? FaultTarget.Leader : FaultTarget.Own,
                kind switch
                {
                    >= AddressChange and <= AllVotersMove => LongMove + victim,
                    LeaderLinkCut or UpdatesStall => Math.Max(0, victim - FleetScenario.UsualVoters),
                    _ => NeedsCloud(kind) ? 0 : victim,
                },
                duration,
                IsPermanent: false
            );
    }

    [TestCaseSource(nameof(PairsWithOneFinding))]
    [Nightly]
    public void What_the_fleet_handles_alone_hides_no_fault(FaultKind first, FaultKind second) =>
        Neither_of_two_faults_hides_the_other(first, second);

    private static int CountExpected(TestCaseData pair) => pair.Arguments.Cast<FaultKind>().Count(Expected.ContainsKey);

    private static bool CanCoincide(FaultKind first, FaultKind second) =>
        (first, second) switch
        {
            // A takeover needs a fleet of two, so the other fault would strike the last server.
            (Takeover, _) or (_, Takeover) => false,

            // The injector breaks one engine at a time.
            (EngineHang, EgressLoss) => false,

            // A provider that is down for all explains why one server cannot reach it.
            (DnsOutage, DnsBlocked) => false,

            // The blocked voter stops leading, so it has no use for DNS.
            (AllVotersMove, DnsBlocked) or (DnsBlocked, ChangeDomain) => false,

            // The operator replaces the server that is off.
            (AllVotersMove, ReplaceServer) => false,

            // The rollout waits for the stalled server, so no server runs the engine.
            (UpdatesStall, BadEngine) => false,

            // The simulated operator knows an account only by its first name.
            (CloudOutage, RenameProvider) => false,

            // Every server has a spare address here, which ends its ban.
            (Ban, SpareAddressLost) => false,

            // The later rollout or upgrade replaces the earlier one.
            (>= GoodVpnConfig and <= BadEngine, >= GoodVpnConfig and <= BadEngine) or (GoodPackage, BadPackage) => false,

            // A restore replaces the voters and the fleet's settings, so only the faults of outside services last.
            (not (ObserverOutage or DnsOutage or CloudOutage), Restore) => false,
            _ => true,
        };

    private static bool NeedsCloud(FaultKind kind) =>
        kind
            is ServerVanishes
                or (>= CloudOutage and <= Surge)
                or (>= RenameProvider and <= BadCloudConfig)
                or ReplaceServer
                or Scale
                or JoinByHand
                or Restore;

    // The operator comes before the fleet orders a replacement. Shared observers often fail a round, so they get 20 minutes.
    private static TimeSpan VisitAfter(params FaultKind[] kinds) => TimeSpan.FromMinutes(kinds.Contains(ObserverOutage) ? 22 : 9);

    // Only its remedy can end a fault in time.
    private static TimeSpan DurationOf(params FaultKind[] kinds) => VisitAfter(kinds) + Repairs;

    private static FaultEpisode CheckAlone(int servers, Fault fault)
    {
        FaultEpisode episode = Check(servers, hasCloud: servers == 5, fault);
        if (episode.Samples.Find(sample => sample.HasSymptom) is { } symptom)
        {
            // Work that the fleet does for several servers, such as an order for two, has a finding for each.
            Sample? finding = episode.Samples.Find(sample =>
                Expected.TryGetValue(fault.Kind, out string[]? codes)
                    ? sample.Causes is [var only] && codes.Contains(only.Problem.Code)
                    : sample.Causes.DistinctBy(cause => cause.Problem.Code).Count() == 1
            );
            TestContext.Out.WriteLine($"{fault.Kind}: symptom after {symptom.After}, finding after {finding?.After}");
            Assert.That(finding is not null && finding.After - symptom.After <= Minute - Interval, $"No finding in time. {episode}");
        }

        return episode;
    }

    private static void CheckTogether(int servers, bool hasCloud, Fault first, Fault second)
    {
        using IDisposable all = Assert.EnterMultipleScope();
        FaultEpisode episode = Check(servers, hasCloud, first, second);
        Verdict[][] findings =
        [
            .. from fault in (Fault[])[first, second]
            where Expected.ContainsKey(fault.Kind)
            select Array.FindAll(episode.AtVisit.Causes, cause => Expected[fault.Kind].Contains(cause.Problem.Code)),
        ];

        // Servers with the same symptom share a finding, which names them all.
        int shown = findings.SelectMany(causes => causes).Distinct().Sum(cause => Math.Max(1, cause.Servers.Count));
        Assert.That(episode.Result.Seen, Does.Contain($"fault {first.Kind}").And.Contain($"fault {second.Kind}"));
        Assert.That(findings.All(causes => causes.Length > 0) && shown >= findings.Length, $"A fault is hidden. {episode}");
    }

    private static FaultEpisode Check(int servers, bool hasCloud, params Fault[] faults)
    {
        FaultKind[] kinds = [.. faults.Select(fault => fault.Kind)];
        var scenario = new FleetScenario(Seed: 1, Days: 1, servers)
        {
            HasCloud = hasCloud,
            Ipv6Interval = 1,
            SpareAddresses = kinds.Contains(SpareAddressLost) ? 1 : 0,
            Faults = faults,
        };
        var episode = new FaultEpisode(scenario, VisitAfter(kinds));
        List<Sample> samples = episode.Samples;
        IEnumerable<string?> urgent = samples.SelectMany(sample => sample.Urgent).Select(cause => cause.Problem.Code).Distinct();
        TimeSpan due = (samples.Find(sample => sample.HasSymptom)?.After ?? TimeSpan.Zero) + Minute;

        Assert.That(episode.Result.Violation, Is.Null, episode.Result.Describe());
        Assert.That(urgent.Except(kinds.SelectMany(kind => Expected.GetValueOrDefault(kind, []))), Is.Empty, $"Wrong finding. {episode}");
        Assert.That(samples.Max(sample => sample.Urgent.Length), Is.LessThanOrEqualTo(faults.Length), $"Too many findings. {episode}");
        Assert.That(
            samples.Where(sample => sample is { HasSymptom: true, Causes: [] } && sample.After >= due),
            Is.Empty,
            $"No finding. {episode}"
        );
        Assert.That(episode.FalseRemedies, Is.Empty, $"False remedy. {episode}");
        Assert.That(
            samples.Where(sample => sample.Urgent is not [] && sample.After >= DurationOf(kinds)),
            Is.Empty,
            $"Not repaired. {episode}"
        );
        return episode;
    }
}
