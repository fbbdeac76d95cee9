using System.Collections.Immutable;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;
using static NexaLoak.Tests.Orchestrator.Traffic.SyntheticUsers;

namespace NexaLoak.Tests.Orchestrator.Traffic;

/// <summary>The finding that the usual traffic has collapsed, on synthetic users.</summary>
[Parallelizable(ParallelScope.All)]
internal sealed class TrafficCollapseTests
{
    private const long SecondMondayEvening = (7 * Day) + (20 * Hour);

    [Test]
    public void A_collapse_is_reported_after_five_minutes_through_the_night_and_until_users_return()
    {
        SyntheticUsers users = Usual(100, Habit.DeadNights, SecondMondayEvening);
        users.Connects = _ => false;
        Assert.That(TrafficCollapse.Find(users.Fleet, users.Now + (4 * Minute)), Is.Null, "an election or a restart is no collapse");
        Assert.That(users.Run(31 * Hour), Has.All.True);

        var view = new NodeView
        {
            Name = "n1",
            Members = ImmutableSortedDictionary<ulong, string>.Empty,
            NowUnixMs = users.Now,
            IsFresh = true,
        };
        FleetData restored = FleetSnapshotCodec.Decode(FleetSnapshotCodec.Encode(new FleetView(0, users.Fleet))).Fleet;
        Verdict finding = FleetSummary.Of(restored, view).Problems.Single(problem => problem.Code == FindingCodes.TrafficCollapsed);
        Assert.That(finding.Level, Is.EqualTo(VerdictLevel.NeedsYou));
        Assert.That(
            Alarms.Of(restored, view).Select(alarm => alarm.Text),
            Has.One.Contains("usual traffic has collapsed").And.Contains("nexaloak vpn rollback").And.Contains("blocked")
        );

        users.Connects = _ => true;
        users.RunUntil((9 * Day) + (7 * Hour) + (15 * Minute));
        Assert.That(users.Run(Day), Has.All.False);
    }

    [Test]
    [Long]
    public void A_total_outage_never_becomes_the_norm()
    {
        SyntheticUsers users = Usual(30, Habit.AlwaysOn, SecondMondayEvening);
        users.Connects = _ => false;
        Assert.That(users.Run(40 * Day), Has.All.True);
    }

    [Test]
    [Long]
    public void A_few_users_with_most_of_the_bytes_do_not_hide_a_collapse_in_its_second_week()
    {
        SyntheticUsers users = Usual(100, Habit.AlwaysOn, SecondMondayEvening);
        users.Connects = user => user <= 2;
        Assert.That(users.Run(13 * Day), Has.All.True);
    }

    [Test]
    public void A_tiny_fleet_may_fall_silent([Values(3, 12)] int count)
    {
        SyntheticUsers users = Usual(count, Habit.AlwaysOn, SecondMondayEvening);
        users.Connects = _ => false;
        Assert.That(users.Run(Day), Has.All.False);
    }

    [Test]
    [Long]
    public void Nights_and_weekends_are_no_collapse([Values(Habit.Home, Habit.DeadNights, Habit.Office)] Habit habit) =>
        Assert.That(new SyntheticUsers(80, habit, seed: 2).Run(15 * Day), Has.All.False);

    [Test]
    public void Users_that_are_no_longer_let_in_are_not_missed([Values("removed", "expired", "disabled", "over quota")] string reason)
    {
        SyntheticUsers users = Usual(30, Habit.AlwaysOn, SecondMondayEvening);
        users.Connects = _ => false;
        Assert.That(users.Run(Hour), Has.All.True);

        FleetUsers all = users.Fleet.Users;
        FleetUser[] most = [.. all.Users.Values.Skip(2)];
        users.Fleet = users.Fleet with
        {
            Users = reason switch
            {
                "removed" => all.Remove(most.Select(user => user.Name)),
                "expired" => all.Set(most.Select(user => user with { ExpiresUnixMs = users.Now })),
                "disabled" => all.Set(most.Select(user => user with { IsOff = true })),
                _ => all.Set(most.Select(user => user with { UsedUpUntilUnixMs = users.Now + Day })),
            },
        };
        Assert.That(users.Run(Hour), Has.All.False);
    }

    [Test]
    public void Activity_is_not_recorded_before_the_upgrade_is_finished()
    {
        var users = new SyntheticUsers(30, Habit.AlwaysOn, seed: 1);
        users.Fleet = users.Fleet with { AgreedKinds = users.Fleet.AgreedKinds.Remove((uint)Command.KindOneofCase.ReportApplied) };
        users.Run(Hour);
        Assert.That(users.Fleet.Traffic.Users, Is.Not.Empty);
        Assert.That(users.Fleet.Traffic.Activity, Is.EqualTo(UserActivity.None));
    }

    /// <summary>Three usual weeks, then an outage that spares 2 % of the users, at a random time of a Tuesday's working day.</summary>
    [Nightly]
    [TestCase(3, 10, false)]
    [TestCase(30, 10, false)]
    [TestCase(100, 10, false)]
    [TestCase(300, 3, true)]
    [TestCase(1_000, 1, true)]
    public void No_false_alarm_in_weeks_of_traffic(int count, int seeds, bool mustDetect)
    {
        foreach (Habit habit in Enum.GetValues<Habit>())
        {
            int[] minutes = [.. Enumerable.Range(1, seeds).Select(seed => MinutesToDetect(count, habit, seed))];
            TestContext.Out.WriteLine($"{count} users, {habit}: detected after {string.Join(", ", minutes)} minutes (0: not in a day)");
            if (mustDetect)
            {
                Assert.That(minutes, Has.All.InRange(5, 10));
            }
        }
    }

    [Nightly]
    [Test]
    public void Ten_thousand_users_are_missed_after_five_minutes() => Assert.That(MinutesToDetect(10_000, Habit.Home, 1), Is.EqualTo(5));

    private static int MinutesToDetect(int count, Habit habit, int seed)
    {
        SyntheticUsers users = Usual(count, habit, (22 * Day) + (10 * Hour) + (new Random(seed).Next(6 * 60) * Minute), seed);
        users.Connects = user => user % 50 == 0;
        return 5 * (users.Run(Day).IndexOf(true) + 1);
    }

    private static SyntheticUsers Usual(int count, Habit habit, long durationMs, int seed = 1)
    {
        var users = new SyntheticUsers(count, habit, seed);
        Assert.That(users.Run(durationMs), Has.All.False, $"a false alarm with {count} users, {habit}, seed {seed}");
        return users;
    }
}
