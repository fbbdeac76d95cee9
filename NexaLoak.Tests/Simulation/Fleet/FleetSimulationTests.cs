using NexaLoak.Orchestrator.Features.ControlChannel.Takeovers;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Features.Membership.Leadership;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.Vpn.Rollouts;
using NUnit.Framework;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>Fixed seeds by default. FLEET_SEEDS, FLEET_START, FLEET_DAYS and FLEET_SERVERS select a campaign instead.</summary>
[Slow]
[Long]
internal sealed class FleetSimulationTests
{
    private const int FixedSeeds = 24;
    private const int ShrunkFailures = 3;

    // The first seeds reach no shortage at a provider, and no lost IPv6 route.
    private static readonly int[] RareSeeds = [2006, 2028, 2043];

    private static readonly string[] Reactions =
    [
        nameof(IncidentKind.Crashed),
        nameof(IncidentKind.Recovered),
        nameof(IncidentKind.ControlLost),
        nameof(IncidentKind.ServiceLost),
        nameof(IncidentKind.ServiceRestored),
        nameof(IncidentKind.Banned),
        nameof(IncidentKind.Unbanned),
        nameof(IncidentKind.Unassigned),
        nameof(IncidentKind.Returned),
        nameof(IncidentKind.VoteGiven),
        nameof(IncidentKind.VoteTaken),
        nameof(OrderSuccessor),
        nameof(RetireMember),
        nameof(PauseOrders),
        nameof(ReportShortage),
        nameof(DecideServer),
        nameof(AllowDeletions),
        nameof(JudgeChecks),
        nameof(ReportApplied),
        nameof(UseNames),
        nameof(StepVpnRollout),
        nameof(ReportClock),
        nameof(ReportAddresses),
        nameof(LeadershipTransfer),
        nameof(ReplaceStateKey),
        nameof(OpenRelay),
        nameof(CloseRelay),
        nameof(SetEntry),
        nameof(ReportIpv6),
        nameof(ReportInstall),
        nameof(EndRollout),
        nameof(RequestEngine),
        nameof(RateServers),
        AccessCheck.OldLinksWork,
        AddressCheck.SpareUsed,
        nameof(MoveServers),
        TakeoverOperations.TakeOver.Id,
    ];

    private static IEnumerable<int> SmallFleetSeeds => Enumerable.Range(FixedSeeds + 1, SeedCount.Of(4));

    [TestCaseSource(nameof(SmallFleetSeeds))]
    public void A_small_fleet_keeps_its_invariants(int seed)
    {
        FleetResult result = FleetRun.Run(FleetScenario.Draw(seed, days: 8, servers: 3));

        Assert.That(result.Violation, Is.Null, result.Describe());
    }

    [Test]
    public void The_fleet_keeps_its_invariants_and_recovers()
    {
        (int? seeds, int? start, int? days, int? servers) = (
            CampaignSetting.Read("FLEET_SEEDS", 1),
            CampaignSetting.Read("FLEET_START", 0),
            CampaignSetting.Read("FLEET_DAYS", 1),
            CampaignSetting.Read("FLEET_SERVERS", 1)
        );
        int[] chosen = [.. Enumerable.Range(start ?? 1, seeds ?? FixedSeeds), .. (seeds ?? start) is null ? RareSeeds : []];
        HashSet<string> seen = [];
        List<string> failures = [];
        List<double> cpuSeconds = [];
        long steps = 0;
        foreach (int seed in chosen)
        {
            TimeSpan cpuBefore = Environment.CpuUsage.TotalTime;
            FleetResult result = FleetRun.Run(FleetScenario.Draw(seed, days ?? 30, servers));
            cpuSeconds.Add((Environment.CpuUsage.TotalTime - cpuBefore).TotalSeconds);
            seen.UnionWith(result.Seen);
            steps += result.Steps;
            if (result.Violation is { } violation)
            {
                failures.Add(
                    failures.Count < ShrunkFailures
                        ? FleetShrinker.Shrink(result, FleetRun.Run).Describe()
                        : $"Seed {seed}: {violation.Invariant}: {violation.Detail}"
                );
            }
        }

        TestContext.Out.WriteLine($"{chosen.Length} seeds of {days ?? 30} days took {steps} steps.");
        cpuSeconds.Sort();
        TestContext.Out.WriteLine(
            $"Process CPU time per seed: median {cpuSeconds[cpuSeconds.Count / 2]:F1} s, {cpuSeconds[0]:F1} to {cpuSeconds[^1]:F1} s."
        );
        Assert.That(failures, Has.Count.Zero, $"To repeat a seed, set FLEET_SEEDS=1 and FLEET_START.\n{string.Join("\n\n", failures)}");
        if ((seeds ?? start ?? days ?? servers) is null)
        {
            IEnumerable<string> expected = Enum.GetValues<FaultKind>()
                .Select(kind => $"fault {kind}")
                .Concat(Reactions)
                .Concat(DrawnOperations.All.Select(operation => operation.Id))
                .Concat(Enum.GetValues<AccessLoss>().Select(loss => $"announced loss of {loss}"));
            seen.UnionWith(RetireFirstName().Seen);
            Assert.That(expected.Except(seen), Is.Empty, "The fixed seeds must cover every kind of fault and reaction.");
        }
    }

    [Test]
    public void A_broken_engine_is_not_accepted_just_after_a_restore([Values(1, 4)] int servers, [Values(0, 1)] int seconds)
    {
        var restore = new Fault(TimeSpan.FromHours(6), FaultKind.Restore, FaultTarget.Any, Pick: 0, TimeSpan.Zero, IsPermanent: false);
        Fault engine = restore with { At = restore.At + TimeSpan.FromSeconds(seconds), Kind = FaultKind.BadEngine };
        FleetResult result = FleetRun.Run(new FleetScenario(Seed: 1, Days: 1, servers) { HasCloud = false, Faults = [restore, engine] });

        Assert.That(result.Violation, Is.Null, result.Describe());
        Assert.That(result.Seen, Does.Contain($"fault {FaultKind.BadEngine}"));
    }

    [Test]
    public void The_operator_is_told_who_loses_the_URL_with_a_retired_name()
    {
        FleetResult result = RetireFirstName();

        Assert.That(result.Violation, Is.Null, result.Describe());
        Assert.That(
            result.Seen,
            Is.SupersetOf([DnsOperations.Retire.Id, $"announced loss of {AccessLoss.Subscription}"]),
            result.Describe()
        );
    }

    /// <summary>None of the fixed seeds scales down on request.</summary>
    [Test]
    public void The_operator_scales_down()
    {
        var fewer = new Fault(TimeSpan.FromDays(1), FaultKind.Scale, FaultTarget.Any, Pick: 0, TimeSpan.Zero, IsPermanent: false);
        FleetResult result = FleetRun.Run(new FleetScenario(Seed: 1, Days: 2, Servers: 8) { Faults = [fewer] });

        Assert.That(result.Violation, Is.Null, result.Describe());
        Assert.That(result.Seen, Does.Contain(nameof(ScaleDown)));
    }

    /// <summary>The second voter is only cut off, and has a takeover record of its own to maintain.</summary>
    [Test]
    public void Two_servers_take_over_from_each_other()
    {
        var first = new Fault(TimeSpan.FromHours(7), FaultKind.Takeover, FaultTarget.Any, 2_000, TimeSpan.FromHours(1), IsPermanent: false);
        Fault second = first with { At = TimeSpan.FromHours(14), Pick = 1_000 };
        FleetResult result = FleetRun.Run(new FleetScenario(Seed: 1, Days: 1, Servers: 2) { HasCloud = false, Faults = [first, second] });
        Assert.That(result.Violation, Is.Null, result.Describe());
        Assert.That(
            result.Timeline.Count(line => line.At.Days == 0 && line.Text.Contains("takes over", StringComparison.Ordinal)),
            Is.EqualTo(2)
        );
    }

    /// <summary>The operator has moved the domain to another zone by editing only the voter's file.</summary>
    [Test]
    public void A_voter_in_another_zone_learns_of_a_takeover()
    {
        var cut = new Fault(TimeSpan.FromHours(9), FaultKind.Takeover, FaultTarget.Any, 1_000, TimeSpan.FromHours(1), IsPermanent: false);
        FleetResult result = FleetRun.Run(new FleetScenario(Seed: 1, Days: 1, Servers: 2) { HasCloud = false, Faults = [cut] }, world =>
            world.After(TimeSpan.FromHours(7), () => MoveVoter(world))
        );

        Assert.That(result.Violation, Is.Null, result.Describe());
        Assert.That(result.Seen, Does.Contain(TakeoverOperations.TakeOver.Id));

        static void MoveVoter(World world)
        {
            Server voter = world.Log.Leader!;
            voter.Domain = world.Domain = World.Domains[^1];
            world.Disturb($"the operator restarts {voter.Name} with the domain {world.Domain}");
            voter.Restart();
        }
    }

    /// <summary>The old voter cannot read the takeover record, and the address that it knows for its standby is now its own.</summary>
    [Test]
    public void An_old_voter_finds_its_successor_after_a_swap_of_addresses()
    {
        var cut = new Fault(TimeSpan.FromHours(7), FaultKind.Takeover, FaultTarget.Any, 1_000, TimeSpan.FromHours(1), IsPermanent: false);
        Fault blocked = cut with { At = cut.At - TimeSpan.FromSeconds(1), Kind = FaultKind.DnsBlocked, Target = FaultTarget.Leader };
        Fault swap = cut with { At = cut.At + TimeSpan.FromMinutes(30), Kind = FaultKind.AddressSwap, Pick = 0 };
        bool[] hasForked = [];

        FleetResult result = FleetRun.Run(
            new FleetScenario(Seed: 1, Days: 1, Servers: 2)
            {
                HasCloud = false,
                Faults = [blocked with { Duration = TimeSpan.FromHours(4) }, cut, swap],
            },
            world => Array.ForEach([7.9, 9], hours => world.After(TimeSpan.FromHours(hours), () => Record(world)))
        );

        Assert.That(result.Violation, Is.Null, result.Describe());
        Assert.That(hasForked, Is.EqualTo([true, false]), result.Describe());

        void Record(World world) => hasForked = [.. hasForked, world.Servers.Exists(server => server.Fork is not null)];
    }

    /// <summary>Exit nodes restart, and repeat their last report to a fleet that was restored from an earlier backup.</summary>
    [Test]
    public void A_report_that_a_restore_has_lost_counts_once()
    {
        var crash = new Fault(TimeSpan.FromHours(47), FaultKind.Crash, FaultTarget.Rented, 0, TimeSpan.FromMinutes(5), IsPermanent: false);
        Fault[] crashes = [.. Enumerable.Range(0, 5).Select(index => crash with { At = crash.At + TimeSpan.FromSeconds(10 * index) })];
        Fault restore = crash with { At = crash.At + TimeSpan.FromMinutes(1), Kind = FaultKind.Restore };

        // Whether a server's last report has any traffic depends on the seed.
        FleetResult[] results =
        [
            .. Enumerable
                .Range(1, 3)
                .Select(seed => FleetRun.Run(new FleetScenario(seed, Days: 3, Servers: 8) { Faults = [.. crashes, restore] })),
        ];

        Array.ForEach(results, result => Assert.That(result.Violation, Is.Null, result.Describe()));
        Assert.That(results.SelectMany(result => result.Timeline).Select(line => line.Text), Has.Some.EndsWith(UserModel.RepeatsReport));
    }

    [Test]
    public void A_seed_determines_the_run()
    {
        static FleetScenario Draw() => FleetScenario.Draw(seed: 1, days: 15, servers: 5);
        (FleetResult first, FleetResult second) = (FleetRun.Run(Draw()), FleetRun.Run(Draw()));

        Assert.That(second.Timeline, Is.EqualTo(first.Timeline));
        Assert.That(second.History, Is.EqualTo(first.History));
        Assert.That(FleetRun.Run(Draw() with { Seed = 2 }).History, Is.Not.EqualTo(first.History));
    }

    [Test]
    public void A_failure_shrinks_to_the_fault_that_causes_it()
    {
        FleetScenario drawn = FleetScenario.Draw(seed: 1, days: 6, servers: 6);
        var cause = new Fault(TimeSpan.FromDays(7), FaultKind.RenameProvider, FaultTarget.Any, Pick: 0, TimeSpan.Zero, IsPermanent: false);
        FleetScenario scenario = drawn with { Days = 8, Faults = [.. drawn.Faults.Where(fault => fault.Kind != cause.Kind), cause] };

        FleetResult shrunk = FleetShrinker.Shrink(RunWithBug(scenario), RunWithBug);

        Assert.That(scenario.Faults, Has.Count.GreaterThan(3));
        Assert.That(shrunk.Scenario.Faults, Is.EqualTo(new[] { cause }));
        Assert.That(shrunk.Describe(), Does.Contain("NoServingServerDeleted").And.Contain("day 7 00:00:00  * RenameProvider"));
        Assert.That(shrunk.Describe().Split('\n'), Has.Length.LessThan(15));
    }

    /// <summary>Few seeds retire a name that users still have in their URLs.</summary>
    private static FleetResult RetireFirstName()
    {
        FleetData moved = RolloutLog.Create(servers: 1).State.View.Fleet;
        moved = moved with { Names = moved.Names with { Served = moved.Names.Served.Union(World.Domains[..2]) } };
        var move = new Fault(TimeSpan.FromHours(20), FaultKind.ChangeDomain, FaultTarget.Any, 1_000, TimeSpan.Zero, IsPermanent: false);
        Fault retire = move with
        {
            At = TimeSpan.FromHours(30),
            Kind = FaultKind.Operation,
            Pick = Enumerable.Range(0, 10_000).First(Retires),
        };
        return FleetRun.Run(new FleetScenario(Seed: 1, Days: 3, Servers: 3) { HasCloud = false, Faults = [move, retire] });

        // The last choice makes the operator insist.
        bool Retires(int pick) =>
            new OperatorInput(pick) is var input
            && DrawnOperations.Draw(moved, input) is (var operation, { } request)
            && (operation.Id, (string?)request["name"]) == (DnsOperations.Retire.Id, World.FirstDomain)
            && input.Pick([true, false]);
    }

    /// <summary>Plants a bug: a rename makes the provider delete the fleet's servers.</summary>
    private static FleetResult RunWithBug(FleetScenario scenario) =>
        FleetRun.Run(scenario, world => world.After(TimeSpan.FromDays(7) + TimeSpan.FromMinutes(1), () =>
            {
                if (world.Seen.Contains($"fault {FaultKind.RenameProvider}"))
                {
                    world.Servers.Find(server => server is { Account: not null, Works: true })?.End("is deleted at its provider");
                }
            }));
}
