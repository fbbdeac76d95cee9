using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;
using static NexaLoak.Tests.Orchestrator.Traffic.CountingFleet;

namespace NexaLoak.Tests.Orchestrator.Traffic;

/// <summary>What one server can report, and what is left of it once the server is removed as compromised.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class FalseTrafficTests
{
    private const long Hour = TimeSpan.MillisecondsPerHour;
    private const ulong HourAtLineRate = 4_500_000_000_000;

    [Test]
    public void An_impossible_report_counts_nothing_and_raises_an_alert([Values(1UL << 50, ulong.MaxValue)] ulong bytes)
    {
        var fleet = new CountingFleet();
        var report = new ReportTraffic
        {
            Epoch = 1,
            Number = 1,
            Parts = { Part(bytes, Start), Part(1, Start) },
        };
        report.Parts[0].Down = 0;
        fleet.Send(new Command { ReportTraffic = report });
        Assert.That((fleet.Used(), fleet.Anna.IsServed(Start)), Is.EqualTo((0UL, true)));
        Assert.That(TrafficFindings.Of(fleet.State, Start).Single().You, Does.Contain("nexaloak servers remove n1 --seized"));
        Assert.That(TrafficFindings.Of(fleet.State, Start + Hour), Is.Empty);

        fleet.Pass(5);
        Assert.That(fleet.Used(), Is.EqualTo(5), "the next report counts");
    }

    [Test]
    public void Many_reports_share_one_budget_which_idle_time_does_not_raise()
    {
        const long Now = Start + (10 * Day);
        var fleet = new CountingFleet();
        fleet.Pass(1, Now);
        for (int report = 0; report < 10; report++)
        {
            fleet.Pass(HourAtLineRate / 4, Now);
        }

        Assert.That(fleet.Used(Now), Is.EqualTo(HourAtLineRate + 1));
    }

    [Test]
    public void A_server_that_was_cut_off_at_line_rate_loses_nothing()
    {
        const long Now = Start + (48 * Hour);
        var fleet = new CountingFleet();
        fleet.Pass(1);
        for (int hour = 1; hour <= 48; hour++)
        {
            fleet.Pass(HourAtLineRate, at: Now, passedAt: Start + (hour * Hour));
        }

        Assert.That(fleet.Used(Now), Is.EqualTo((48 * HourAtLineRate) + 1));
    }

    [Test]
    public void Removing_a_seized_server_undoes_its_reports()
    {
        var fleet = new CountingFleet();
        fleet.Pass(20);
        fleet.Pass(1_000, server: 2);
        Assert.That(fleet.Anna.IsServed(Start), Is.False);

        Remove(fleet, 2, isSeized: true);
        Remove(fleet, 2, isSeized: true);
        Assert.That(fleet.TrySend(Report(2, 1_000), server: 2).Accepted, Is.False);
        Assert.That((fleet.Used(), fleet.Month(), fleet.Days(), fleet.Anna.IsServed(Start)), Is.EqualTo((20UL, 20UL, 20UL, true)));
    }

    [Test]
    public void An_ordinary_removal_keeps_them()
    {
        var fleet = new CountingFleet();
        fleet.Pass(1_000, server: 2);
        Remove(fleet, 2, isSeized: false);
        fleet.Pass(1, server: 2);
        Assert.That((fleet.Used(), fleet.Anna.IsServed(Start)), Is.EqualTo((1_001UL, false)));
    }

    [Test]
    public void Small_false_reports_do_not_hide_among_many_servers()
    {
        const int Servers = 12;
        var fleet = new CountingFleet(servers: Servers);
        for (int round = 0; round < 100; round++)
        {
            fleet.Pass(1, server: Servers);
            fleet.Pass(round < Servers ? 5UL : 0, server: 1 + (round % (Servers - 1)));
        }

        Assert.That(fleet.State.Traffic.Users[1].Latest.Shares, Has.Length.EqualTo(Usage.MaxShares));
        Remove(fleet, Servers, isSeized: true);
        Assert.That(fleet.Used(), Is.InRange(60 - (160 / Usage.MaxShares), 60));
    }

    private static void Remove(CountingFleet fleet, int server, bool isSeized) =>
        fleet.Send(
            new Command
            {
                RemoveNode = new RemoveNode { Name = $"n{server}", IsSeized = isSeized },
            }
        );
}
