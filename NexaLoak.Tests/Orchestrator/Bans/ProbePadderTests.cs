using System.Net;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Bans.Connections;
using NexaLoak.Orchestrator.Features.Bans.Freezes;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Features.Vpn.Connections;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NUnit.Framework;

namespace NexaLoak.Tests.Orchestrator.Bans;

/// <summary>Whose account a padded probe is kept off.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class ProbePadderTests
{
    private const int Padding = 32 << 10;

    private static readonly IPEndPoint Anna = IPEndPoint.Parse("10.1.0.1:5000");
    private static readonly UserConnection Own = new("nexaloak-user-7-0a1b2c3d", Anna);
    private static readonly UserConnection Neighbor = new("nexaloak-user-8-0a1b2c3d", IPEndPoint.Parse("10.1.0.1:5001"));

    private readonly ManualTimeProvider _time = new();
    private readonly PaddingCredits _credits;
    private readonly FreezeTracker _tracker;
    private int _listings;

    public ProbePadderTests() => (_credits, _tracker) = (new PaddingCredits(_time), new FreezeTracker(NetworkTable.None, _time));

    [Test]
    public async Task The_probes_own_user_is_credited_also_if_the_log_is_late([Values(1, 3)] int listings)
    {
        Stall();

        Assert.That(await Padder(() => _listings < listings ? [Neighbor] : [Neighbor, Own]).BeginAsync(Anna), Is.EqualTo(Padding));

        Assert.That(_credits.Deduct([(8, 0, Padding), (7, 0, Padding)]), Is.EqualTo([(8, 0, Padding), (0, 0, Padding)]));
    }

    [Test]
    public async Task A_probe_that_the_log_never_names_is_padded_all_the_same()
    {
        Stall();

        Assert.That(await Padder(() => [Neighbor]).BeginAsync(Anna), Is.EqualTo(Padding));
    }

    [Test]
    public async Task An_unsuspected_address_costs_no_listing() =>
        Assert.That((await Padder(() => [Own]).BeginAsync(Anna), _listings), Is.EqualTo((0, 0)));

    [Test]
    public async Task Padding_of_every_probe_starts_no_prepaid_period()
    {
        const int ProbeBytes = 300;
        ProbePadder padder = Padder(() => [Own]);
        _tracker.Update([], new Dictionary<string, uint> { ["*"] = 96 << 10 });
        UserTraffic traffic = UserTraffic.None;
        long padded = 0;
        for (int probe = 0; probe < 100; probe++)
        {
            int padding = (await padder.BeginAsync(Anna))!.Value;
            ulong charged = _credits.Deduct([(7, 0, (ulong)padding + ProbeBytes)])[0].Down;
            long now = _time.GetUtcNow().ToUnixTimeMilliseconds();
            traffic = traffic with { OnHoldBytes = FirstUse.Excess(traffic, charged, now), SeenUnixMs = now };
            padded += padding;
            _time.Advance(TimeSpan.FromSeconds(4));
        }

        Assert.That(padded, Is.GreaterThan(5 * FirstUse.Bytes));
        Assert.That(traffic.OnHoldBytes, Is.EqualTo(ProbeBytes));
    }

    [Test]
    public void Pages_that_freeze_start_no_prepaid_period([Values] bool isAbandoned)
    {
        UserConnection[] open = [];
        var refunds = new FrozenRefunds(_tracker, () => open, _credits);
        List<TcpConnection> frozen = [];
        UserTraffic traffic = UserTraffic.None;
        for (int page = 0; page < 100; page++)
        {
            long now = _time.GetUtcNow().ToUnixTimeMilliseconds();
            ulong charged = _credits.Deduct([(7, 1_000, 40_000)])[0].Down;
            traffic = traffic with { OnHoldBytes = FirstUse.Excess(traffic, 1_000 + charged, now), SeenUnixMs = now };
            Assert.That(traffic.OnHoldBytes, Is.LessThan(50_000));

            frozen.Add(new TcpConnection(new IPEndPoint(Anna.Address, 6000 + page)) { Confirmed = 16_000, Queued = 24_000 });
            open = isAbandoned ? [Own] : [Own with { Client = frozen[^1].Remote }, Neighbor];
            refunds.Add(frozen);
            _time.Advance(TimeSpan.FromSeconds(4));
        }

        Assert.That(_credits.Deduct([(7, 0, 500_000)])[0].Down, Is.EqualTo(460_000), "each connection is credited once");
    }

    [Test]
    public void A_large_page_is_credited_with_what_waits_in_the_engine()
    {
        new FrozenRefunds(_tracker, () => [Own], _credits).Add([new TcpConnection(Anna) { Confirmed = 16_000, Queued = 64_000 }]);

        Assert.That(_credits.Deduct([(7, 0, 400_000)]), Is.EqualTo([(0, 0, 400_000)]));
        Assert.That(_credits.Deduct([(7, 0, 400_000)])[0].Down, Is.InRange(1, 400_000));
    }

    [Test]
    public async Task A_frozen_probe_is_not_credited_twice()
    {
        Stall();
        await Padder(() => [Own]).BeginAsync(Anna);

        new FrozenRefunds(_tracker, () => [Own], _credits).Add([new TcpConnection(Anna) { Queued = Padding }]);

        Assert.That(_credits.Deduct([(7, 0, 3 * Padding)])[0].Down, Is.EqualTo(2 * Padding));
    }

    private void Stall() => _tracker.Update([new TcpConnection(new IPEndPoint(Anna.Address, 1))], new Dictionary<string, uint>());

    private ProbePadder Padder(Func<IReadOnlyList<UserConnection>> list)
    {
        return new ProbePadder(_tracker, new ProbeOwners(List, new HurriedClock()), _credits);

        IReadOnlyList<UserConnection> List()
        {
            _listings++;
            return list();
        }
    }

    // Its time passes only by waiting, which takes no real time.
    private sealed class HurriedClock : TimeProvider
    {
        private long _ticks;

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Interlocked.Read(ref _ticks);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Interlocked.Add(ref _ticks, dueTime.Ticks);
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
