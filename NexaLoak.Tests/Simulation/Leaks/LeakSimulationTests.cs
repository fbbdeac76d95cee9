using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Users;
using NUnit.Framework;
using static System.FormattableString;

namespace NexaLoak.Tests.Simulation.Leaks;

/// <summary>Leak containment for 1,000 users on 8 servers. LEAK_SEEDS, LEAK_START and LEAK_DAYS size the nightly tests.</summary>
[Slow]
internal sealed class LeakSimulationTests
{
    private const int Users = 1_000;
    private const int Days = 30;
    private const int UsersPerServer = 500;

    private static IReadOnlyList<LeakScenario> Scenarios => LeakScenario.All;

    [Test]
    [Long]
    public void A_leaker_is_found_although_the_leader_changes_and_the_fleet_is_restored()
    {
        using var fleet = new LeakFleet(seed: 1, Users);
        fleet.Enable();
        var run = new LeakRun(fleet, LeakScenario.One, days: 0);
        run.Run(TimeSpan.FromMinutes(90));
        FleetContainment before = fleet.Fleet.Containment;
        Assert.That(before.Addresses.Values.Count(address => address.IsEvidence), Is.GreaterThan(1));
        Assert.That(before.QuarantinedUsers, Is.Zero);

        fleet.World.Log.Depose();
        fleet.World.Log.Elect();
        Assert.That(fleet.Fleet.Containment, Is.Not.SameAs(before), "An election loads the state from a snapshot.");
        Assert.That(fleet.Fleet.Containment.ToRecord(), Is.EqualTo(before.ToRecord()));

        FleetUser[] users = [.. fleet.Fleet.Users.Users.Values];
        string[][] held = Array.ConvertAll(users, fleet.AddressesOf);
        fleet.Operator.BackUpNow();
        fleet.Operator.Restore(age: 0);
        Assert.That(fleet.Fleet.Containment.ToRecord(), Is.EqualTo(before.ToRecord()));
        Assert.That(Array.ConvertAll(users, fleet.AddressesOf), Is.EqualTo(held));

        fleet.MinStep = TimeSpan.FromMinutes(1);
        LeakResult result = run.Run(TimeSpan.FromDays(2));
        Assert.That((result.Caught, result.Wronged), Is.EqualTo((1, 0)));
        Assert.That(result.Revisions, Is.LessThan(4 * result.Addresses));
        Assert.That(users.Except(run.Leakers).Where(user => !fleet.AddressesOf(user).Any(fleet.World.GivesPages)), Is.Empty);
    }

    [Test]
    [Long]
    public void Suspicion_fades_when_the_leak_ends()
    {
        using var fleet = new LeakFleet(seed: 2, users: 50);
        fleet.Enable();
        FleetUser leaker = fleet.Fleet.Users.Users["u7"];
        for (int round = 0; round < 10 && fleet.Fleet.Containment.QuarantinedUsers == 0; round++)
        {
            Array.ForEach(fleet.AddressesOf(leaker), fleet.Block);
            fleet.Run(TimeSpan.FromMinutes(20));
        }

        Assert.That(fleet.Fleet.Containment.Rulings.Keys, Is.EqualTo(new[] { leaker.Number }));
        var view = new NodeView
        {
            Name = fleet.Leader.Description.Name,
            Members = ImmutableSortedDictionary<ulong, string>.Empty,
            NowUnixMs = fleet.World.UnixMs,
        };
        Assert.That(Alarms.Of(fleet.Fleet, view).Select(alarm => alarm.Key), Does.Contain("quarantine"));

        // The search may have used the quarantine server's half of the day's addresses.
        fleet.Run(TimeSpan.FromHours(28));
        Assert.That(fleet.AddressesOf(leaker).Count(fleet.World.GivesPages), Is.EqualTo(1), "A user in quarantine is still served.");
        fleet.Run(TimeSpan.FromDays(31));
        Assert.That(fleet.Fleet.Containment.Rulings, Is.Empty);
        Assert.That(fleet.Fleet.Containment.Addresses.Values.Where(address => address.IsEvidence), Is.Empty);
        Assert.That(fleet.AddressesOf(leaker), Has.Length.EqualTo(2));
    }

    [Test]
    [Long]
    public void A_leaker_who_knew_every_address_before_the_mode_was_enabled_is_contained()
    {
        using var fleet = new LeakFleet(seed: 1, Users) { MinStep = TimeSpan.FromMinutes(1) };
        var run = new LeakRun(fleet, LeakScenario.One, Days);
        Assert.That(fleet.AddressesOf(run.Leakers.Single()), Has.Length.EqualTo(8));
        fleet.Enable(UsersPerServer);

        LeakResult result = run.Run(TimeSpan.FromDays(Days));
        Assert.That(result.Caught, Is.EqualTo(1));
        AssertGoal(LeakScenario.One, [result]);
    }

    [Nightly]
    [TestCaseSource(nameof(Scenarios))]
    public void The_median_reaches_the_goal(LeakScenario scenario) => AssertGoal(scenario, Campaign(scenario, isOn: true));

    [Nightly]
    [TestCaseSource(nameof(Scenarios))]
    public void Without_the_mode_no_user_is_quarantined(LeakScenario scenario) =>
        Assert.That(Campaign(scenario, isOn: false).Sum(result => result.Wronged + result.Caught + result.Revisions), Is.Zero);

    private static LeakResult Run(LeakScenario scenario, int seed, bool isOn, int days)
    {
        using var fleet = new LeakFleet(seed, Users) { MinStep = TimeSpan.FromMinutes(1) };
        if (isOn)
        {
            fleet.Enable(UsersPerServer);
        }

        return new LeakRun(fleet, scenario, days).Run(TimeSpan.FromDays(days));
    }

    private static LeakResult[] Campaign(LeakScenario scenario, bool isOn)
    {
        // Without the mode, a leaker keeps the fleet busy all the time, and each seed takes much longer.
        int seeds = CampaignSetting.Read("LEAK_SEEDS", 1) ?? (isOn ? 5 : 1);
        int days = CampaignSetting.Read("LEAK_DAYS", 1) ?? (isOn ? Days : 3);
        LeakResult[] results =
        [
            .. Enumerable.Range(CampaignSetting.Read("LEAK_START", 0) ?? 1, seeds).Select(seed => Run(scenario, seed, isOn, days)),
        ];
        TestContext.Out.WriteLine(
            Invariant($"{scenario}, mode {(isOn ? "on" : "off")}, median (worst) of {seeds} seeds: ")
                + Invariant($"online {Median(results, one => one.Online):P2} ({results.Min(one => one.Online):P2}), ")
                + Invariant($"addresses {Median(results, one => one.Addresses)} ({results.Max(one => one.Addresses)}), ")
                + Invariant($"URL reachable {Median(results, one => one.UrlReachable):P1}, ")
                + Invariant($"honest in quarantine {Median(results, one => one.Wronged)} ({results.Max(one => one.Wronged)}), ")
                + Invariant(
                    $"leakers in quarantine {Median(results, one => one.Caught)}, log entries {Median(results, one => one.Revisions)}"
                )
        );
        return results;
    }

    private static double Median(LeakResult[] results, Func<LeakResult, double> figure) =>
        results.Select(figure).Order().Skip((results.Length - 1) / 2).Take(2 - (results.Length % 2)).Average();

    private static void AssertGoal(LeakScenario scenario, LeakResult[] results)
    {
        using (Assert.EnterMultipleScope())
        {
            Assert.That(Median(results, one => one.Online), Is.AtLeast(scenario.MinOnline));
            Assert.That(Median(results, one => one.Addresses), Is.AtMost(scenario.MaxAddresses));
            Assert.That(Median(results, one => one.Wronged), Is.AtMost(scenario.MaxWronged));
            Assert.That(results.Max(one => one.MaxAddressesPerDay), Is.AtMost(FleetContainment.None.AddressesPerDay));
        }
    }
}
