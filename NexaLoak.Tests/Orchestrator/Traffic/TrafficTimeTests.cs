using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Clock;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using static NexaLoak.Tests.Orchestrator.Traffic.CountingFleet;

namespace NexaLoak.Tests.Orchestrator.Traffic;

/// <summary>No wrong time, changed interval or lost state resets usage, erases history or stops the counting.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class TrafficTimeTests
{
    private const uint Hour = (uint)(Start / TimeSpan.MillisecondsPerHour);

    [Test]
    public void A_report_with_a_wrong_time_loses_nothing([Values(40, -40, 3_000, -3_000)] int days)
    {
        const long Now = Start + (45 * Day);
        var fleet = new CountingFleet();
        fleet.Pass(20, Now - Day);
        fleet.Pass(1, Now + (days * Day));
        Assert.That((fleet.Used(Now), fleet.Month(Now), fleet.Days(Now)), Is.EqualTo((20UL, 20UL, 20UL)));

        fleet.Pass(5, Now);
        Assert.That((fleet.Used(Now), fleet.Month(Now), fleet.Days(Now)), Is.EqualTo((25UL, 25UL, 25UL)));
    }

    [Test]
    public void A_right_report_that_a_wrong_voter_forwards_counts_in_its_own_period()
    {
        var fleet = new CountingFleet();
        fleet.Pass(20);
        fleet.Pass(5, at: Start + (40 * Day), passedAt: Start);
        Assert.That((fleet.Used(), fleet.Month(), fleet.Days()), Is.EqualTo((25UL, 25UL, 25UL)));
    }

    [Test]
    public void A_late_report_does_not_count_in_a_later_period()
    {
        var fleet = new CountingFleet();
        fleet.Pass(5, Start + (61 * Day));
        fleet.Pass(20, at: Start + (61 * Day), passedAt: Start + (59 * Day));
        Assert.That(fleet.Used(Start + (61 * Day)), Is.EqualTo(5));

        fleet.Send(
            new Command
            {
                PatchUser = new PatchUser { Name = "anna", ResetsUsage = true },
            },
            Start + (62 * Day)
        );
        fleet.Pass(20, at: Start + (62 * Day), passedAt: Start + (61 * Day));
        Assert.That(fleet.Used(Start + (62 * Day)), Is.Zero);
    }

    [Test]
    public void Until_the_upgrade_is_finished_the_state_changes_as_in_earlier_versions()
    {
        var fleet = new CountingFleet(isGuarded: false);
        fleet.Pass(20);
        fleet.Pass(1, Start + (40 * Day));

        TrafficRecord record = fleet.State.Traffic.ToRecord()!;
        Assert.That((fleet.Used(), record.Users[0].Other, record.Servers[0].BudgetFromUnixMs), Is.EqualTo((0UL, (UsageRecord?)null, 0L)));
        Assert.That((record.Users[0].Shares.Count, record.Servers[0].Down.Outside.Count), Is.EqualTo((0, 0)));
        Assert.That(fleet.TrySend(Report(4, 1)).Accepted, Is.False);
    }

    [Test]
    public void A_state_that_an_earlier_version_stamped_in_the_future_counts_again()
    {
        var fleet = new CountingFleet(isGuarded: false);
        fleet.Pass(100, Start + (40 * Day));
        fleet.Send(FleetBuilder.Agree());
        Assert.That(fleet.Anna.IsServed(Start), Is.False);

        fleet.Send(new Command { CorrectTimes = new CorrectTimes() });
        Assert.That(fleet.Anna.IsServed(Start), Is.True);
        Assert.That(ClockCommands.Correct(fleet.State, Start), Is.SameAs(fleet.State));

        fleet.Pass(5);
        Assert.That((fleet.Used(), fleet.Month(), fleet.Days()), Is.EqualTo((5UL, 5UL, 5UL)));
    }

    [Test]
    public void A_user_who_was_let_in_by_a_wrong_time_is_kept_out_again()
    {
        var fleet = new CountingFleet();
        fleet.Pass(100);
        fleet.Pass(1, Start + (40 * Day));
        fleet.Send(new Command { CorrectTimes = new CorrectTimes() });
        Assert.That(fleet.Anna.UsedUpUntilUnixMs, Is.EqualTo(Start + (30 * Day)));
    }

    [Test]
    public void A_user_who_was_added_in_the_future_has_a_quota()
    {
        var fleet = new CountingFleet(addedAt: Start + (40 * Day));
        fleet.Pass(100);
        Assert.That((fleet.Used(), fleet.Anna.IsServed(Start)), Is.EqualTo((100UL, false)));
    }

    [Test]
    public void Another_reset_interval_keeps_the_usage([Values(0U, 7U, 60U)] uint days)
    {
        const long Now = Start + (40 * Day);
        var fleet = new CountingFleet();
        fleet.Pass(70);
        fleet.Pass(20, Now);
        fleet.Send(
            new Command
            {
                PatchUser = new PatchUser { Name = "anna", ResetDays = days },
            },
            Now
        );
        fleet.Pass(5, Now);
        Assert.That(fleet.Used(Now), Is.EqualTo(25));
    }

    [Test]
    public void A_crash_or_a_removal_with_a_wrong_time_erases_no_history()
    {
        var fleet = new CountingFleet();
        fleet.Pass(20, server: 2);
        FleetData crashed = fleet.State.WithIncident(IncidentKind.Crashed, Start, "n2", "");
        fleet.State = crashed.WithIncident(IncidentKind.Crashed, Start + (40 * Day), "n2", "");
        fleet.Send(new Command { SetVoters = new SetVoters { RaftIds = { 1 } } });
        fleet.Send(new Command { RemoveNode = new RemoveNode { Name = "n2" } });
        fleet.Send(new Command { ForgetNode = new ForgetNode { Name = "n2" } }, Start + (40 * Day));
        Assert.That((fleet.Month(), Figures.Count(fleet.State.Traffic.Crashes, Start)), Is.EqualTo((20UL, 1UL)));
    }

    [Test]
    public void A_history_keeps_no_more_counts_than_its_length()
    {
        History history = Enumerable.Range(1, 100).Aggregate(History.None, (all, step) => all.Record(step * 7, 1, step * 7, 30));
        Assert.That(history.Counts.Count(count => count > 0) + history.Outside.Length, Is.EqualTo(30));
        Assert.That(history.AsOf(700, 30).Since(0), Is.EqualTo(5));
    }

    [Test]
    public void Counting_continues_after_a_restore_or_recovery_has_lost_reports([Values(0, 1)] int reportsKept)
    {
        var fleet = new CountingFleet();
        var book = new TrafficBook([], 1, _ => { });
        List<FleetData> states = [];
        for (int report = 0; report < 3; report++)
        {
            states.Add(fleet.State);
            Count(fleet, book, 1);
        }

        Assert.That(book.Next(fleet.Server(1)), Is.Null);
        fleet.State = states[reportsKept];
        Count(fleet, book, 100);
        Assert.That((fleet.Used(), fleet.Anna.IsServed(Start)), Is.EqualTo((100UL + (ulong)reportsKept, false)));
    }

    [Test]
    public void Traffic_of_a_user_who_was_lost_in_a_restore_does_not_count_for_a_new_user([Values] bool wasRestoredBefore)
    {
        var fleet = new CountingFleet();
        FleetData backup = fleet.State with { Membership = fleet.State.Membership with { Voters = [2] } };
        fleet.State = wasRestoredBefore ? Restoration.Of(backup, voter: 3, Start) : backup;
        var book = new TrafficBook([], 1, _ => { });
        book.Add(Hour, [(Add("boris", 2), 0, 500)]);

        fleet.State = Restoration.Of(backup, voter: 3, Start + TimeSpan.MillisecondsPerMinute);
        Add("clara", 3);
        fleet.State = MembershipCommands.Confirm(fleet.State, new ConfirmNodes()).Fleet;
        Count(fleet, book, 7);

        Assert.That(Balance.Of(fleet.State.Users.Users["clara"], fleet.State.Traffic, Start).DownloadBytes, Is.Zero);
        Assert.That(fleet.Used(), Is.EqualTo(7));

        ulong Add(string name, int id)
        {
            var user = new UserRecord { Name = name, Id = $"00000000-0000-4000-8000-00000000000{id}" };
            fleet.Send(new Command { SaveUsers = new SaveUsers { Users = { user } } }, server: 3);
            return fleet.State.Users.Users[name].Number;
        }
    }

    [Test]
    public void A_server_whose_disk_was_restored_loses_no_report()
    {
        var fleet = new CountingFleet();
        byte[] saved = [];
        var book = new TrafficBook([], 1, content => saved = content);
        Count(fleet, book, 1);
        byte[] copy = saved;
        Count(fleet, book, 1);
        Count(fleet, book, 1);

        Count(fleet, new TrafficBook(copy, 1, _ => { }), 10);
        Assert.That(fleet.Used(), Is.EqualTo(13));
    }

    [Test]
    public void A_backlog_of_more_hours_than_a_report_takes_is_split()
    {
        var fleet = new CountingFleet();
        var book = new TrafficBook([], 1, _ => { });
        for (uint age = 1; age <= TrafficCommands.MostParts; age++)
        {
            book.Add(Hour - age, [(1, 0, 1)]);
        }

        Count(fleet, book, 7);
        fleet.Send(new Command { ReportTraffic = book.Next(fleet.Server(1)) });
        Assert.That(fleet.Used(), Is.EqualTo(7));
    }

    private static void Count(CountingFleet fleet, TrafficBook book, ulong bytes)
    {
        book.Add(Hour, [(1, 0, bytes)]);
        fleet.Send(new Command { ReportTraffic = book.Next(fleet.Server(1)) });
    }
}
