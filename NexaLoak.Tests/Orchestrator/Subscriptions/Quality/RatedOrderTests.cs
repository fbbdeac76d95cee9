using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Subscriptions.Quality;
using NexaLoak.Orchestrator.Protos;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Subscriptions.Quality;

/// <summary>What ratings and loads do to users' orders.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class RatedOrderTests
{
    private static readonly int[] Users = [.. Enumerable.Range(1, 300)];
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly RatedFleet _fleet = new(servers: 4);

    [Test]
    public void Far_and_then_slow_servers_come_last_and_the_others_keep_their_order([Values] bool hasFailover)
    {
        string[][] before = [.. Users.Select(user => _fleet.OrderOf(user, hasFailover: hasFailover))];
        Rate("n1", isSlow: true);
        Rate("n3");

        Assert.That(
            Users.Select(user => _fleet.OrderOf(user, hasFailover: hasFailover)),
            Is.EqualTo(before.Select(order => order.Except(["n1", "n3"]).Concat(["n3", "n1"])))
        );
        Assert.That(Users.Select(user => _fleet.OrderOf(user, "21.1.0.0/16", hasFailover)), Is.EqualTo(before));
    }

    [Test]
    public void An_entry_server_stays_first()
    {
        _fleet.State = _fleet.State with { Nodes = _fleet.State.Nodes.SetItem("n1", _fleet.State.Nodes["n1"] with { IsEntry = true }) };
        Rate("n1", isSlow: true);

        Assert.That(FirstServers(), Is.All.EqualTo("n1"));
    }

    [Test]
    public void A_far_private_server_stays_before_the_public_ones()
    {
        _fleet.State = _fleet.State with
        {
            Membership = _fleet.State.Membership with { Voters = [1, 2, 3] },
            Containment = FleetContainment.None with { Version = 1 },
        };
        Rate("n4");

        Assert.That(FirstServers(), Is.All.EqualTo("n4"));
    }

    [Test]
    [Slow]
    [Long]
    public void A_near_server_takes_only_what_it_can_carry_and_daily_peaks_then_move_nobody()
    {
        // At the peak, its own users are a load of 40 %, and all users one of 160 %. Apps update hourly.
        string[] own = FirstServers();
        Array.ForEach(["n2", "n3", "n4"], server => Rate(server));
        string[] first = [.. own];
        (int period, int changes, double peak) = (0, 0, 0);
        void Use()
        {
            double demand = 0.95 - (0.65 * Math.Cos(2 * Math.PI * ++period / 2_880));
            foreach (int user in Users.Where(user => user % 120 == period % 120))
            {
                string next = _fleet.OrderOf(user)[0];
                (changes, first[user - 1]) = (changes + (next == first[user - 1] ? 0 : 1), next);
            }

            foreach (string server in _fleet.State.Nodes.Keys)
            {
                double load = demand * first.Count(server.Equals) / Users.Length;
                _fleet.SetLoad(server, load);
                peak = Math.Max(peak, load);
            }
        }

        _fleet.Run(6 * 24 * Hour, Use);
        changes = 0;
        _fleet.Run(7 * 24 * Hour, Use);

        Assert.That(peak, Is.LessThan(0.9));
        Assert.That(changes, Is.Zero);
        Assert.That(first.Where((_, user) => own[user] == "n1"), Is.All.EqualTo("n1"));
        Assert.That(first.Count("n1".Equals), Is.GreaterThan(own.Count("n1".Equals)));
    }

    [Test]
    public void A_server_that_is_already_busy_takes_nobody_from_a_far_one_but_is_better_than_a_slow_one()
    {
        string[] own = FirstServers();
        _fleet.Run(Hour / 4, () => _fleet.SetLoad("n1", 0.8));
        Assert.That(FirstServers(), Is.EqualTo(own));

        Array.ForEach(["n2", "n3", "n4"], server => Rate(server));
        Assert.That(FirstServers(), Is.EqualTo(own));

        Array.ForEach(["n2", "n3", "n4"], server => Rate(server, isSlow: true));
        Assert.That(FirstServers(), Is.All.EqualTo("n1"));

        _fleet.Run(26 * Hour, () => _fleet.SetLoad("n1", 0.1));
        Assert.That(_fleet.State.QualityOf("n1").RefusedPercent, Is.Zero);
    }

    [Test]
    public void A_short_job_and_a_load_on_all_servers_limit_nothing()
    {
        _fleet.Run(Hour / 12, () => _fleet.SetLoad("n1", 0.95));
        _fleet.Run(Hour, () => _fleet.SetLoad("n1", 0.1));
        _fleet.Run(Hour, () => Array.ForEach([.. _fleet.State.Nodes.Keys], server => _fleet.SetLoad(server, 0.9)));

        Assert.That(_fleet.RatingCommands, Is.Zero);
    }

    [Test]
    public void Too_many_networks_or_ratings_are_refused()
    {
        string[] networks = [.. Enumerable.Range(0, ServerQuality.MaxRatings + 1).Select(number => $"AS{number}")];
        var report = new ReportQuality { Networks = { networks.Select(one => new NetworkQuality { Network = one }) } };
        var ratings = new ServerRatings
        {
            Node = "n1",
            Ratings = { networks.Select(one => new NetworkRating { Network = one, FarUntilUnixMs = 1 }) },
        };

        Assert.That(QualityCommands.Report(_fleet.State, report, new CommandOrigin(1, 1, 0)).Reply.Reason, Does.Contain("at most"));
        Assert.That(QualityCommands.Rate(_fleet.State, new RateServers { Servers = { ratings } }).Reply.Reason, Does.Contain("too many"));
    }

    private string[] FirstServers() => [.. Users.Select(user => _fleet.OrderOf(user)[0])];

    private void Rate(string server, bool isSlow = false)
    {
        var rating = new NetworkRating
        {
            Network = RatedFleet.Network,
            FarUntilUnixMs = isSlow ? 0 : _fleet.NowUnixMs + (30 * TimeSpan.MillisecondsPerDay),
            SlowUntilUnixMs = isSlow ? _fleet.NowUnixMs + TimeSpan.MillisecondsPerDay : 0,
        };
        ServerQuality known = _fleet.State.QualityOf(server);
        ServerQuality rated = known.WithRatings(new ServerRatings { Ratings = { rating }, RefusedPercent = known.RefusedPercent });
        _fleet.State = _fleet.State with { Quality = _fleet.State.Quality.SetItem(server, rated) };
    }
}
