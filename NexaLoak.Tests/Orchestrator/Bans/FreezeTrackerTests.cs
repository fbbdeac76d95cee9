using System.Net;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Bans.Connections;
using NexaLoak.Orchestrator.Features.Bans.Freezes;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>Whose probes a server pads, and for how long.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class FreezeTrackerTests
{
    private const int Frozen = 16 << 10;
    private const int Free = int.MaxValue;
    private const int RoundsPerMinute = 5;

    private static readonly IPAddress Phone = IPAddress.Parse("10.1.0.1");

    private readonly ManualTimeProvider _time = new();
    private readonly Dictionary<string, uint> _reported = [];
    private readonly FreezeTracker _tracker;
    private int _port;
    private int _padded;
    private bool _sharesInbound;

    public FreezeTrackerTests() => _tracker = new FreezeTracker(NetworkTable.None, _time);

    [Test]
    public void A_lost_signal_costs_one_padded_probe()
    {
        Stall();

        Assert.That(Probe(minutes: 60, Free), Is.EqualTo([60 * RoundsPerMinute]));
        Assert.That((_padded, _tracker.Update([], _reported)), Is.EqualTo((1, false)));
    }

    [TestCase(0, ExpectedResult = 0)]
    [TestCase(4, ExpectedResult = 1)]
    [TestCase(90, ExpectedResult = 0)]
    public int A_second_stall_soon_after_the_first_is_reported_before_any_probe(int seconds)
    {
        Stall();
        _time.Advance(TimeSpan.FromSeconds(seconds));
        Stall();
        return _tracker.Count().Length;
    }

    [Test]
    public void No_probe_passes_a_lasting_freeze_and_few_are_padded([Values(8, 16, 32, 64)] int kibibytes)
    {
        Stall(acknowledged: kibibytes << 9);

        Assert.That(Probe(minutes: 60, kibibytes << 10), Is.EqualTo([0]));
        Assert.That(_padded, Is.LessThan(25));
        Assert.That(_tracker.Count().Single().FrozenClients, Is.EqualTo(1));
    }

    [Test]
    public void A_night_without_probes_ends_the_finding_but_not_the_padding()
    {
        Stall();
        Probe(minutes: 2, Frozen);

        Probe(minutes: 12 * 60);

        Assert.That(_tracker.Count().Single().FrozenClients, Is.Zero);
        Assert.That(Probe(minutes: 2, Frozen), Is.EqualTo([0]));
    }

    [Test]
    public void The_end_of_a_freeze_is_noticed()
    {
        Stall();
        Probe(minutes: 60, Frozen);

        Assert.That(Probe(minutes: 8, Free)[0], Is.AtLeast(3 * RoundsPerMinute));
        Assert.That(_tracker.Update([], _reported), Is.False);
    }

    [Test]
    public void A_working_inbound_and_a_frozen_one_keep_their_results_with_little_padding()
    {
        Stall();

        Assert.That(Probe(minutes: 24 * 60, Frozen, Free), Is.EqualTo([0, 24 * 60 * RoundsPerMinute]));
        Assert.That(_padded, Is.LessThan(350), "one test in five minutes, and one in thirty");
    }

    [Test]
    public void A_working_SNI_and_a_frozen_one_on_one_inbound_keep_their_results()
    {
        _sharesInbound = true;
        Stall();

        Assert.That(Probe(minutes: 60, Frozen, Free), Is.EqualTo([0, 60 * RoundsPerMinute]));
    }

    [Test]
    public void A_pass_on_an_unknown_inbound_lets_no_later_probe_through()
    {
        Stall();
        Probe(minutes: 10, Frozen, Free);

        ProbeUnknown(minutes: 5, Free);

        Assert.That(ProbeUnknown(minutes: 1, Frozen), Is.Zero);
    }

    [Test]
    public void A_failure_on_an_unknown_inbound_refuses_no_later_probe()
    {
        Stall();
        Probe(minutes: 10, Frozen, Free);

        ProbeUnknown(minutes: 5, Frozen);

        Assert.That(ProbeUnknown(minutes: 1, Free), Is.EqualTo(RoundsPerMinute));
    }

    [Test]
    public void A_server_that_knows_no_inbounds_still_pads_seldom([Values(Frozen, Free)] int limit)
    {
        Stall();

        ProbeUnknown(minutes: 60, limit);

        Assert.That(_padded, Is.InRange(1, 25));
    }

    [Test]
    public void A_freeze_that_spreads_to_the_working_inbound_fails_its_probes_after_one_stall()
    {
        Stall();
        Probe(minutes: 90, Frozen, Free);

        Stall();

        Assert.That(Probe(minutes: 10, Frozen, Frozen), Is.EqualTo([0, 0]));
    }

    [Test]
    public void The_stall_of_a_connection_that_carries_failed_probes_tests_no_other_inbound()
    {
        Stall();
        Probe(minutes: 90, Free, Frozen);

        _tracker.Update([new TcpConnection(new IPEndPoint(Phone, _port))], _reported);

        Assert.That(_tracker.BeginProbe(new IPEndPoint(Phone, ++_port), "0"), Is.Zero);
    }

    [Test]
    public void The_return_to_the_first_inbound_ends_the_suspicion_of_those_that_are_no_longer_probed()
    {
        Stall();
        Probe(minutes: 60, Frozen, Frozen);

        Probe(minutes: 8, Free);

        Assert.That(_tracker.Update([], _reported), Is.False);
    }

    [Test]
    public void The_recovery_of_one_inbound_does_not_clear_another()
    {
        Stall();
        Probe(minutes: 60, Frozen, Frozen);

        Assert.That(Probe(minutes: 60, Frozen, Free)[0], Is.Zero);
    }

    [TestCase("10.1.0.0/16", ExpectedResult = 0)]
    [TestCase("*", ExpectedResult = 0)]
    [TestCase("10.2.0.0/16", ExpectedResult = RoundsPerMinute)]
    public int Another_servers_report_fails_the_first_probe_from_that_network(string network)
    {
        _reported[network] = uint.MaxValue;
        _tracker.Update([], _reported);
        return Probe(minutes: 1, Frozen)[0];
    }

    [Test]
    public void A_neighbor_of_a_frozen_client_is_tested_seldom_until_it_stalls_too()
    {
        _reported["10.1.0.0/16"] = 1;
        Assert.That(Probe(minutes: 24 * 60, Free), Is.EqualTo([24 * 60 * RoundsPerMinute]));
        Assert.That(_padded, Is.InRange(48, 55));

        Stall();

        Assert.That(Probe(minutes: 1, Frozen), Is.EqualTo([0]));
    }

    private void Stall(int acknowledged = Frozen) =>
        _tracker.Update([new TcpConnection(new IPEndPoint(Phone, ++_port)) { Confirmed = (ulong)acknowledged }], _reported);

    private int ProbeUnknown(int minutes, int limit)
    {
        _sharesInbound = true;
        return Probe(minutes, limit)[0];
    }

    // Probes each path in every round, and returns how often each has passed. A path freezes beyond its limit.
    private int[] Probe(int minutes, params int[] limits)
    {
        int[] passed = new int[limits.Length];
        for (int round = 0; round < minutes * RoundsPerMinute; round++)
        {
            List<TcpConnection> stalled = [];
            foreach ((int path, int limit) in limits.Index())
            {
                var source = new IPEndPoint(Phone, ++_port);
                int? padding = _tracker.DependsOnPath(Phone) ? _tracker.BeginProbe(source, _sharesInbound ? "" : $"{path}") : 0;
                _padded += padding > 0 ? 1 : 0;
                passed[path] += padding <= limit ? 1 : 0;
                stalled.AddRange(padding > limit ? [new TcpConnection(source)] : []);
            }

            for (int pass = 0; pass < 3; pass++)
            {
                _time.Advance(TimeSpan.FromSeconds(4));
                _tracker.Update(stalled, _reported);
            }
        }

        return passed;
    }
}
