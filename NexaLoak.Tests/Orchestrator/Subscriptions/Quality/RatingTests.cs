using System.Net;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Fleet.Subscriptions.Quality;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using static NexaLoak.Tests.Orchestrator.Subscriptions.Quality.RatedFleet;

namespace NexaLoak.Tests.Orchestrator.Subscriptions.Quality;

/// <summary>Which lines make a server far or slow for a network, and for how long.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class RatingTests
{
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    private readonly RatedFleet _fleet = new();
    private readonly Random _random = new(1);

    [TestCase(50, 180, 0, 3_000, "Far")]
    [TestCase(50, 500, 0, 3_000, "Far")]
    [TestCase(50, 80, 0, 3_000, "Far")]
    [TestCase(150, 100, 0, 3_000, "Far")]
    [TestCase(50, 0, 0, 32, "Slow")]
    [TestCase(50, 0, 0, 250, "Slow")]
    [TestCase(150, 0, 0, 125, "Slow")]
    [TestCase(50, 0, 0.25, 3_000, "Slow")]
    [TestCase(50, 0, 0.08, 3_000, "Slow")]
    [TestCase(50, 180, 0, 32, "Slow")]
    [TestCase(50, 30, 0.02, 1_000, "Good")]
    public void A_server_is_rated_within_two_minutes(int rttMs, int furtherMs, double loss, int rate, string expected)
    {
        _fleet.Run(2 * Minute, () =>
        {
            Browse("n1", [1, 2, 3], line => line with { RttMs = rttMs + furtherMs, Loss = loss, Rate = rate });
            Browse("n2", [4], line => line with { RttMs = rttMs });
        });

        Assert.That(Classes(), Is.EqualTo($"{expected} Good Good"));
        Assert.That(_fleet.ClassOf("n1", "21.1.0.0/16"), Is.EqualTo(ServiceClass.Good));
    }

    [TestCase(300, 0, 3_000)]
    [TestCase(50, 0.2, 3_000)]
    [TestCase(200, 0.1, 60)]
    public void A_weak_signal_reorders_nothing(int rttMs, double loss, int rate)
    {
        ClientLine Weak(ClientLine line) => line with { RttMs = rttMs, Loss = loss, Rate = rate };

        _fleet.Run(Hour, () => Browse("n1", [1, 2, 3], Weak));
        Assert.That(_fleet.RatingCommands, Is.Zero, "nobody uses another server");

        _fleet.Run(Hour, () =>
        {
            Browse("n1", [1, 2, 3], Weak);
            Browse("n2", [4], Weak);
        });
        Assert.That(_fleet.RatingCommands, Is.Zero, "the whole network is weak");

        _fleet.Run(Hour, () =>
        {
            Browse("n1", [1, 2, 3], Weak);
            Browse("n1", [5]);
            Browse("n2", [6]);
            Browse("n3", [7], Weak);
        });
        Assert.That(_fleet.RatingCommands, Is.Zero, "most users of a server, and the only one of another");
    }

    [Test]
    public void Calls_small_pages_and_a_freeze_are_no_throttle()
    {
        int period = 0;
        _fleet.Run(Hour, () =>
        {
            period++;
            foreach (int client in (int[])[1, 2, 3])
            {
                var open = new TcpStatistics(ulong.MaxValue - (ulong)client, Client(client).Address) { MinRttMs = 150 };
                _fleet.Add("n1", [open with { Packets = 1_500 * period, Acknowledged = 300_000 * period, BusyMs = 30_000 * period }]);
                _fleet.Add("n1", (Client(client) with { RttMs = 150 }).Download(70_000, _random));
                _fleet.Add("n3", [open with { Packets = 20 + period, Acknowledged = 16_000, BusyMs = 30_000 * period, Queued = 100_000 }]);
            }

            _fleet.Add("n2", (Client(4) with { RttMs = 150 }).Download(20_000_000, _random));
        });

        Assert.That(_fleet.RatingCommands, Is.Zero);
    }

    [Test]
    public void The_probes_of_one_app_show_all_far_servers()
    {
        _fleet.Add("n1", Client(1).Probe(_random));
        _fleet.Add("n2", (Client(1) with { RttMs = 200 }).Probe(_random));
        _fleet.Add("n3", (Client(1) with { RttMs = 150 }).Probe(_random));
        _fleet.Run(Minute);
        Assert.That(Classes(), Is.EqualTo("Good Far Far"));

        _fleet.Run(Hour, () => Array.ForEach(["n2", "n3"], server => Browse(server, [1], line => line with { RttMs = 150 })));
        Assert.That(Classes(), Is.EqualTo("Good Far Far"), "the near server has no client at the moment");

        _fleet.Run(Hour / 4, () => Array.ForEach(["n1", "n3"], server => Browse(server, [1])));
        Assert.That(Classes(), Is.EqualTo("Good Far Good"), "a route has become shorter");
    }

    [Test]
    public void Two_clients_need_an_hour()
    {
        _fleet.Run(Hour / 2, () => Throttle([1, 2]));
        Assert.That(Classes(), Is.EqualTo("Good Good Good"));

        _fleet.Run(0.6 * Hour, () => Throttle([1, 2]));
        Assert.That(Classes(), Is.EqualTo("Slow Good Good"));
    }

    [Test]
    public void A_server_with_a_good_record_survives_a_bad_ten_minutes()
    {
        _fleet.Run(Hour, BrowseWell);
        _fleet.Run(10 * Minute, Throttle);
        Assert.That(_fleet.RatingCommands, Is.Zero);

        _fleet.Run(10 * Minute, Throttle);
        Assert.That(Classes(), Is.EqualTo("Slow Good Good"));
    }

    [Test]
    public void A_rating_outlasts_its_users_and_its_leader_and_ends_after_a_day()
    {
        _fleet.Run(2 * Minute, Throttle);
        _fleet.ChangeLeader();
        _fleet.Run(23 * Hour, () => _fleet.Add("n1", Client(1).Probe(_random)));
        Assert.That((Classes(), _fleet.RatingCommands), Is.EqualTo(("Slow Good Good", 1)));

        _fleet.Run(2 * Hour);
        Assert.That(_fleet.State.QualityOf("n1").Ratings, Is.Empty);
    }

    [Test]
    public void A_server_recovers_once_but_not_every_night()
    {
        _fleet.Run(2 * Minute, Throttle);
        _fleet.Run(Hour / 4, BrowseWell);
        Assert.That(Classes(), Is.EqualTo("Good Good Good"));

        _fleet.Run(Hour, Throttle);
        _fleet.Run(23 * Hour, () => Browse("n1", [1]));
        Assert.That(Classes(), Is.EqualTo("Slow Good Good"));

        _fleet.Run(26 * Hour, () => Browse("n1", [1]));
        Assert.That(Classes(), Is.EqualTo("Good Good Good"));
    }

    [Test]
    public void A_server_that_is_lossy_for_single_users_of_many_networks_is_slow_for_all()
    {
        _fleet.Run(2 * Minute, () =>
        {
            foreach (int network in Enumerable.Range(1, 5))
            {
                _fleet.Add("n1", (Client(1, network) with { Loss = 0.15 }).Download(300_000, _random));
                _fleet.Add("n2", Client(1, 10 + network).Download(300_000, _random));
            }
        });

        Assert.That(_fleet.ClassOf("n1", network: ""), Is.EqualTo(ServiceClass.Slow));
        Assert.That(Findings(), Is.EqualTo(["n1 is slow for most networks"]));
    }

    [Test]
    public void The_status_and_the_diagnosis_name_a_slow_server_but_no_far_one()
    {
        _fleet.Run(2 * Minute, () =>
        {
            Throttle();
            Browse("n3", [5, 6, 7], line => line with { RttMs = 250 });
        });

        var user = new UserResponse("anna", null, "active", true, default, null, null, [], null, null, 0, 0, null, null, null, null, "");
        Assert.That(Classes(), Is.EqualTo("Slow Good Far"));
        Assert.That(Findings(), Is.EqualTo([$"n1 is slow for users in {Network}"]));
        Assert.That(
            UserDiagnosis.Of(user, _fleet.State, _fleet.NowUnixMs).Select(problem => problem.Text),
            Has.One.Contain(" is slow ").And.One.StartWith($"n1 is slow for users in {Network}. Update")
        );
    }

    [Test]
    public void Reports_are_bounded_and_leave_out_the_fleets_own_addresses()
    {
        _fleet.Add("n1", new ClientLine(IPAddress.Parse(FleetBuilder.Address(2))).Probe(_random));
        _fleet.Add("n1", new ClientLine(IPAddress.Loopback).Probe(_random));
        _fleet.Add("n2", Enumerable.Range(0, 256).SelectMany(network => Client(1, network).Probe(_random)));
        _fleet.Add("n2", Client(2, network: 99).Probe(_random));
        _fleet.Run(Minute);

        Assert.That(_fleet.State.QualityOf("n1").Networks, Is.Empty);
        Assert.That(_fleet.State.QualityOf("n2").Networks.Keys, Has.Exactly(ServerQuality.MaxNetworks).Items);
        Assert.That(_fleet.State.QualityOf("n2").Networks.Keys, Does.Contain("21.99.0.0/16"));
    }

    private string Classes() => string.Join(' ', _fleet.State.Nodes.Keys.Select(server => _fleet.ClassOf(server)));

    private string[] Findings() => [.. SlowServerFindings.Of(_fleet.State).Select(finding => finding.Headline)];

    private void BrowseWell()
    {
        Browse("n1", [1, 2, 3]);
        Browse("n2", [4]);
    }

    private void Throttle() => Throttle([1, 2, 3]);

    private void Throttle(int[] clients)
    {
        Browse("n1", clients, line => line with { Rate = 32 });
        Browse("n2", [4]);
    }

    private void Browse(string server, int[] clients, Func<ClientLine, ClientLine>? change = null)
    {
        foreach (ClientLine line in clients.Select(client => Client(client)).Select(change ?? (line => line)))
        {
            _fleet.Add(server, Enumerable.Range(0, 5).SelectMany(_ => line.Download(300_000, _random)));
        }
    }
}
