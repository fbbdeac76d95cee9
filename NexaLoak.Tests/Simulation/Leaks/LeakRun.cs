using NexaLoak.Orchestrator.Features.Subscriptions;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Tests.Simulation.Fleet;

namespace NexaLoak.Tests.Simulation.Leaks;

/// <summary>
/// A censor and the users' apps around a <see cref="LeakFleet"/>. After every change, a leaker reads its subscription and resolves its URL.
/// An app updates only as often as the subscription asks, and only if it reaches the URL directly or through a tunnel.
/// </summary>
internal sealed class LeakRun
{
    private const int AccountsPerDay = 6;

    private static readonly TimeSpan UpdateInterval = TimeSpan.FromHours(SubscriptionDesk.UpdateHours);
    private static readonly TimeSpan NewAccountAge = TimeSpan.FromDays(7);

    private readonly LeakFleet _fleet;
    private readonly World _world;
    private readonly LeakScenario _scenario;
    private readonly Random _random;
    private readonly List<App> _apps = [];
    private readonly Dictionary<FleetUser, HashSet<string>> _leakers = [];
    private readonly HashSet<(Server, string)> _seen;
    private readonly List<TimeSpan> _spentAt = [];
    private HashSet<string> _working = [];
    private long _changes = -1;
    private int _revisions;
    private TimeSpan _elapsed;
    private TimeSpan _urlReachable;

    public LeakRun(LeakFleet fleet, LeakScenario scenario, int days)
    {
        (_fleet, _world, _scenario, _random) = (fleet, fleet.World, scenario, new Random(fleet.World.Random.Next()));
        _seen = [.. Existing];
        _world.Log.OnAccepted += (_, command) => _revisions += command.ReviseContainment is null ? 0 : 1;
        FleetUser[] users = [.. fleet.Fleet.Users.ByNumber.Values];
        _random.Shuffle(users);
        foreach ((int index, FleetUser user) in users.Index())
        {
            Install(user, isLeaker: index < scenario.Leakers, countsFrom: _world.Now);
        }

        _apps.Sort((one, other) => one.User.Number.CompareTo(other.User.Number));
        for (int day = 0; day < days; day++)
        {
            int leaking = _random.Next(AccountsPerDay);
            foreach (int account in Enumerable.Range(0, scenario.HasNewAccounts ? AccountsPerDay : 0))
            {
                At(day, () => Install(fleet.AddUsers(1), account == leaking, _world.Now + NewAccountAge));
            }

            if (scenario.HasUnrelatedBans && day % 3 == 0)
            {
                At(day, BanAnyServer);
            }
        }

        Observe();
    }

    public IEnumerable<FleetUser> Leakers => _leakers.Keys;

    // An address that a provider hands out again is paid for again.
    private IEnumerable<(Server Server, string Address)> Existing =>
        _world.Servers.SelectMany(server => server.Addresses, (server, address) => (server, address));

    /// <summary>Continues the run, and returns the figures since its start.</summary>
    public LeakResult Run(TimeSpan time)
    {
        _fleet.Run(time, UpdateAppsUntil, Observe);
        _apps.ForEach(app => app.Count(_world.Now));
        double counted = _apps.Sum(app => Math.Max(0, (_world.Now - app.CountsFrom).TotalHours));
        return new LeakResult(
            1 - (_apps.Sum(app => app.Offline.TotalHours) / counted),
            _spentAt.Count,
            _apps.Count(app => IsQuarantined(app.User)),
            Leakers.Count(IsQuarantined),
            _spentAt.Select(first => _spentAt.Count(at => at >= first && at < first + TimeSpan.FromDays(1))).DefaultIfEmpty().Max(),
            _revisions,
            _urlReachable / _elapsed
        );
    }

    private bool IsQuarantined(FleetUser user) => _fleet.Fleet.Containment.Rulings.GetValueOrDefault(user.Number).IsQuarantine;

    private void At(int day, Action action) => _world.After(TimeSpan.FromDays(day + _random.NextDouble()), action);

    private void BanAnyServer()
    {
        string[] working = [.. _fleet.Fleet.Nodes.Values.Select(node => node.Address).Where(_world.GivesPages)];
        _fleet.Block(working[_random.Next(working.Length)]);
    }

    private void Install(FleetUser user, bool isLeaker, TimeSpan countsFrom)
    {
        if (isLeaker)
        {
            _leakers[user] = [];
            return;
        }

        var app = new App(user, countsFrom)
        {
            Addresses = _fleet.SubscriptionOf(user),
            UpdatesAt = _world.Now + (_random.NextDouble() * UpdateInterval),
        };
        _apps.Add(app);
        Check(app, _world.Now);
    }

    private void UpdateAppsUntil(TimeSpan end)
    {
        bool isUrlReachable = _world.Records.Exists(record => _working.Contains(record.Address));
        _elapsed += end - _world.Now;
        _urlReachable += isUrlReachable ? end - _world.Now : TimeSpan.Zero;
        foreach (App app in _apps)
        {
            for (TimeSpan at = app.UpdatesAt; at < end; at = app.UpdatesAt)
            {
                // A connected app updates through the tunnel.
                if ((isUrlReachable || app.OfflineSince is null) && app.FetchedAfter != _world.Changes)
                {
                    (app.Addresses, app.FetchedAfter) = (_fleet.SubscriptionOf(app.User), _world.Changes);
                    Check(app, at);
                }

                app.UpdatesAt = at + UpdateInterval;
            }
        }
    }

    private void Check(App app, TimeSpan now)
    {
        if (Array.Exists(app.Addresses, _working.Contains))
        {
            app.Count(now);
            app.OfflineSince = null;
        }
        else
        {
            app.OfflineSince ??= now;
        }
    }

    private void Observe()
    {
        if (_changes == _world.Changes)
        {
            return;
        }

        _changes = _world.Changes;
        _spentAt.AddRange(Existing.Where(_seen.Add).Select(_ => _world.Now));
        HashSet<string> working = [.. Existing.Select(one => one.Address).Where(_world.GivesPages)];
        if (!_working.SetEquals(working))
        {
            _working = working;
            _apps.ForEach(app => Check(app, _world.Now));
        }

        (double min, double max) = _scenario.DelayHours;
        foreach ((FleetUser leaker, HashSet<string> known) in _leakers)
        {
            IEnumerable<string> learned = _fleet.SubscriptionOf(leaker).Concat(_world.Records.Select(record => record.Address));
            foreach (string address in learned.Where(known.Add).Where(_ => _random.NextDouble() < _scenario.BlockedShare))
            {
                _world.After(TimeSpan.FromHours(min + ((max - min) * _random.NextDouble())), () => _fleet.Block(address));
            }
        }
    }

    private sealed class App(FleetUser user, TimeSpan countsFrom)
    {
        public FleetUser User => user;

        public TimeSpan CountsFrom => countsFrom;

        public string[] Addresses { get; set; } = [];

        /// <summary>The world's count of changes at the last fetch. Until the next change, a fetch would return the same.</summary>
        public long FetchedAfter { get; set; } = -1;

        public TimeSpan UpdatesAt { get; set; }

        public TimeSpan? OfflineSince { get; set; }

        public TimeSpan Offline { get; private set; }

        /// <summary>Adds the current outage up to now.</summary>
        public void Count(TimeSpan now)
        {
            if (OfflineSince is { } since)
            {
                Offline += TimeSpan.FromTicks(Math.Max(0, now.Ticks - Math.Max(since.Ticks, countsFrom.Ticks)));
                OfflineSince = now;
            }
        }
    }
}
