using FsCheck;
using FsCheck.Fluent;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Traffic;

/// <summary>Whatever happens to reports and servers on the way, each byte counts once.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class TrafficSumTests
{
    private const int Servers = 3;
    private const uint Hour = (uint)(FleetBuilder.Time / 3_600_000);

    private enum Step
    {
        Pass,
        Tell,
        Deliver,
        DeliverAgain,
        Lose,
        Crash,
    }

    /// <summary>Reports are lost, come late, twice and out of order, and nodes are killed between any two steps.</summary>
    [Test]
    public void Sums_are_exact() => Prop.ForAll(
        Gen.Zip(Gen.Elements(Enum.GetValues<Step>()), Gen.Choose(0, 1_000)).ListOf().ToArbitrary(),
        steps =>
        {
            FleetState state = Fleet();
            var saved = new byte[Servers][];
            var books = new TrafficBook[Servers];
            for (int server = 0; server < Servers; server++)
            {
                (saved[server], int own) = ([], server);
                books[server] = new TrafficBook([], 1, content => saved[own] = content);
            }

            var way = new List<(int Server, ReportTraffic Report)>();
            ulong sum = 0;
            foreach ((Step step, int number) in steps)
            {
                int server = number % Servers;
                int place = way.Count == 0 ? 0 : number % way.Count;
                switch (step)
                {
                    case Step.Pass:
                        books[server].Add(Hour - (uint)(number % 5), [(1, (ulong)number, 1), (0, 5, 0)]);
                        sum += (ulong)number + 1;
                        break;
                    case Step.Tell when books[server].Next(Counted(state, server)) is { } report:
                        way.Add((server, report));
                        break;
                    case Step.Deliver or Step.DeliverAgain when way.Count > 0:
                        Deliver(state, way[place]);
                        way.RemoveRange(place, step == Step.Deliver ? 1 : 0);
                        break;
                    case Step.Lose when way.Count > 0:
                        way.RemoveAt(place);
                        break;
                    case Step.Crash:
                        books[server] = new TrafficBook(saved[server], 1, content => saved[server] = content);
                        break;
                }
            }

            for (int server = 0; server < Servers; server++)
            {
                while (books[server].Next(Counted(state, server)) is { } report)
                {
                    Deliver(state, (server, report));
                }
            }

            way.ForEach(late => Deliver(state, late));
            UserTraffic counted = state.View.Fleet.Traffic.Users.GetValueOrDefault(1UL, UserTraffic.None);
            return counted.Latest.Up + counted.Latest.Down == sum && counted.Days.Since(0) == sum;
        }).Check(Config.QuickThrowOnFailure.WithMaxTest(300).WithEndSize(100).WithReplay(21, 7));

    [Test]
    public void A_book_that_is_an_old_copy_begins_a_new_numbering()
    {
        FleetState state = Fleet();
        byte[] copy = [];
        var book = new TrafficBook([], 5, content => copy = content);
        book.Add(Hour, [(1, 1, 0)]);
        Deliver(state, (0, book.Next(Counted(state, 0))!));

        var older = new TrafficBook([], 4, _ => { });
        older.Add(Hour, [(1, 10, 0)]);
        Deliver(state, (0, older.Next(Counted(state, 0))!));

        Assert.That(state.View.Fleet.Traffic.Users[1].Latest.Up, Is.EqualTo(11));
    }

    [Test]
    public void What_was_told_in_a_new_numbering_does_not_count_again_after_a_crash()
    {
        FleetState state = Fleet();
        var newer = new TrafficBook([], 5, _ => { });
        newer.Add(Hour, [(1, 1, 0)]);
        Deliver(state, (0, newer.Next(Counted(state, 0))!));

        byte[] saved = [];
        var book = new TrafficBook([], 4, content => saved = content);
        book.Add(Hour, [(1, 10, 0)]);
        book.Next(ServerTraffic.None);
        Deliver(state, (0, book.Next(Counted(state, 0))!));
        if (new TrafficBook(saved, 4, _ => { }).Next(Counted(state, 0)) is { } again)
        {
            Deliver(state, (0, again));
        }

        Assert.That(state.View.Fleet.Traffic.Users[1].Latest.Up, Is.EqualTo(11));
    }

    [Test]
    public void A_week_without_the_fleet_fits_into_reports_that_it_takes()
    {
        FleetState state = Fleet();
        var book = new TrafficBook([], 1, _ => { });
        for (uint hour = 0; hour < 168; hour++)
        {
            book.Add(Hour - hour, [.. Enumerable.Range(1, 100).Select(user => ((ulong)user, 1UL, 1UL))]);
        }

        int reports = 0;
        for (; book.Next(Counted(state, 0)) is { } report; reports++)
        {
            Deliver(state, (0, report));
        }

        Assert.That(reports, Is.EqualTo(4));
        Assert.That(Figures.Of(state.View.Fleet.Traffic, FleetBuilder.Time), Is.EqualTo(new Figures(1, 24 * 200, 168 * 200, 168 * 200)));
    }

    [Test]
    public void What_has_passed_through_a_server_that_has_left_goes_on_to_count([Values] bool isGuarded)
    {
        History one = History.None.Add(100, 1, 10).Add(95, 2, 10).Add(80, 4, 10);
        FleetTraffic traffic = FleetTraffic.None with { Servers = FleetTraffic.None.Servers.Add("a", ServerTraffic.None with { Up = one }).Add("b", ServerTraffic.None with { Down = one }) };

        Assert.That(one.Counts, Is.EqualTo([1UL, 0UL, 0UL, 0UL, 0UL, 2UL]));
        Assert.That(one.Add(107, 8, 10).Counts, Is.EqualTo([8UL, 0UL, 0UL, 0UL, 0UL, 0UL, 0UL, 1UL, 0UL, 0UL]));
        FleetTraffic left = traffic.Without("a", 100 * 3_600_000, isGuarded).Without("b", 100 * 3_600_000, isGuarded);
        Assert.That(left.Servers.Values.Single() is var gone && gone.Up.Since(0) == 3 && gone.Down.Since(0) == 3, Is.True);
    }

    private static ServerTraffic Counted(FleetState state, int server) => state.View.Fleet.Traffic.Servers.GetValueOrDefault($"n{server + 1}", ServerTraffic.None);

    private static void Deliver(FleetState state, (int Server, ReportTraffic Report) late) => state.Send(new Command { ReportTraffic = late.Report.Clone() }, (ulong)late.Server + 1);

    private static FleetState Fleet()
    {
        var state = new FleetState();
        state.Send(FleetBuilder.Agree());
        for (int node = 1; node <= Servers; node++)
        {
            state.Send(FleetBuilder.Register(node), (ulong)node);
        }

        state.Send(new Command { SaveUsers = new SaveUsers { Users = { new UserRecord { Name = "anna", Id = "00000000-0000-4000-8000-000000000001", CountedFromUnixMs = 1 } } } });
        return state;
    }
}
