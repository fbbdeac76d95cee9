using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Containment;

/// <summary>
/// One round of giving out addresses, determined by its arguments. Users keep an address for as long as it works. New and suspected users
/// get one, and are spread so that the next ban tells the most. Cleared users get two, one of them at a reserved server.
/// A server's risk is the expected number of leakers who will still block it.
/// </summary>
internal sealed class AddressAllocator
{
    // A test tells the most when a ban is about as likely as none. Further suspects wait until the risk has decayed.
    private const double MaxRisk = 0.6;
    private const double LowRisk = 0.15;
    private const double MaxRiskAsSecond = 0.25;

    // Weights for the choice of a cleared user's server, in shares of all users.
    private const double RiskWeight = 4;
    private const double SameCountryWeight = 0.25;

    // An engine's restart or a reboot is no reason to reveal another address.
    private const long OutageMs = TimeSpan.MillisecondsPerMinute;

    // In a large fleet, a grant also covers the next accounts, so that each sign-up does not add one.
    private const int UsersPerFutureAccount = 2_000;

    private readonly FleetData _fleet;
    private readonly long _nowUnixMs;
    private readonly int _users;
    private readonly double _capacity;
    private readonly Server[] _servers;
    private readonly List<Group> _groups = [];

    public AddressAllocator(FleetData fleet, IEnumerable<Cohort> cohorts, long nowUnixMs)
    {
        FleetContainment containment = fleet.Containment;
        (_fleet, _nowUnixMs, _users) = (fleet, nowUnixMs, fleet.Users.ByNumber.Count);
        _capacity = containment.UsersPerServer > 0 ? containment.UsersPerServer : double.PositiveInfinity;
        Server[] unbanned =
        [
            .. from node in ContainmentReview.PrivateServers(fleet)
            where node.Name != containment.QuarantineServer && !fleet.Bans.IsStanding(node)
            select new Server(node, containment.At(node.Address), fleet.Server(node).Serves),
        ];
        _servers = Array.FindAll(unbanned, server => !IsLost(server.Node));
        foreach (Cohort cohort in cohorts)
        {
            Server[] known = Array.FindAll(unbanned, server => cohort.KnownSince(server.History) is not null);
            Count(new Group(cohort, cohort.Users, [.. known.Where(_servers.Contains)], known.Length));
        }
    }

    /// <summary>The users outside quarantine who have no working address.</summary>
    public int WaitingUsers => _groups.Where(group => group.Servers.Count == 0).Sum(group => group.Users.Count);

    /// <summary>The new grants.</summary>
    public GivenAddressRecord[] Allocate()
    {
        Reserve();
        int waiting;
        do
        {
            waiting = WaitingUsers;
            SpreadSuspects();
        } while (WaitingUsers < waiting);

        ServeCleared(held: 0);
        ServeCleared(held: 1);
        return
        [
            .. from server in _servers
            where server.Grants.Count > 0
            select (GivenAddress.Unused with { Grants = [.. server.Grants] }).ToRecord(server.Node.Address),
        ];
    }

    private bool IsLost(FleetNode node) =>
        _fleet.Machines.IsTested(node.Name)
        || _nowUnixMs - _fleet.Server(node).CrashedSince >= OutageMs
        || (_fleet.Services.GetValueOrDefault(node.Name) is { IsDown: true } service && _nowUnixMs - service.SinceUnixMs >= OutageMs);

    private void Count(Group group)
    {
        bool isQuarantined = _fleet.Containment.Rulings.GetValueOrDefault(group.Users[0]).IsQuarantine;
        foreach (Server server in group.Servers)
        {
            long ageMs = _nowUnixMs - group.Cohort.KnownSince(server.History)!.Value;
            double risk = group.Users.Count * group.Cohort.Suspicion * LeakModel.StillBlocks(ageMs);
            server.Risk += risk;
            server.Load += isQuarantined ? 0 : (double)group.Users.Count / group.Servers.Count;
            server.Fitness += group.Cohort.IsCleared && !isQuarantined ? group.Users.Count : -risk * _users;
        }

        if (!isQuarantined)
        {
            _groups.Add(group);
        }
    }

    // While almost everyone is suspected, all servers are needed for tests, unless the addresses are running out.
    private void Reserve()
    {
        int cleared = _groups.Where(group => group.Cohort.IsCleared).Sum(group => group.Users.Count);
        bool areScarce = 3 * AddressBudget.Left(_fleet, _nowUnixMs) <= _fleet.Containment.AddressesPerDay;

        // Banned servers count too, or each ban would open a reserved server.
        int third = Math.Max(1, (ContainmentReview.PrivateServers(_fleet).Count() + 1) / 3);
        int count =
            4 * cleared >= _users ? Math.Max(third, (int)Math.Ceiling(cleared / _capacity / 2))
            : cleared > 0 && areScarce ? 1
            : 0;
        foreach (Server server in _servers.OrderByDescending(server => server.Fitness).Take(count))
        {
            server.IsReserved = true;
        }
    }

    private void SpreadSuspects()
    {
        var waiting = new Queue<Group>(
            _groups.Where(group => group is { Cohort.IsCleared: false, Servers.Count: 0 }).OrderBy(group => group.Cohort.Suspicion)
        );
        Server[] servers = [.. _servers.Where(server => server is { IsOpen: true, IsReserved: false }).OrderBy(server => server.Risk)];
        double risk = waiting.Sum(group => group.Users.Count * group.RiskPerUser);
        double share = Math.Min(MaxRisk, risk / Math.Max(1, servers.Length));

        // Users who probably include no leaker need no test, so they do not wait for a server where one would tell much.
        bool areHarmless = risk < LowRisk;
        foreach (Server server in servers.Where(server => areHarmless || server.Risk < MaxRisk - Math.Min(LowRisk, share)))
        {
            double limit = Math.Min(MaxRisk, server.Risk + share);
            for (bool isFirst = true; waiting.TryPeek(out Group? group); isFirst = false)
            {
                // One user may exceed the limit alone.
                int min = isFirst && (areHarmless || server.Risk < LowRisk || server.Risk + group.RiskPerUser < MaxRisk) ? 1 : 0;
                double fitting = Math.Max(min, Math.Round((limit - server.Risk) / group.RiskPerUser));
                int count = (int)Math.Min(group.Users.Count, Math.Min(fitting, _capacity - server.Load));
                if (count < 1)
                {
                    break;
                }

                if (Give(group, count, server) == group)
                {
                    waiting.Dequeue();
                }
            }
        }
    }

    // Groups are divided so that each pair of servers gets a similar number of users.
    private void ServeCleared(int held)
    {
        List<Group> groups = _groups.FindAll(group =>
            group.Cohort.IsCleared && group.Servers.Count == held && (held == 0 || group.Known == 1)
        );
        double parts = Math.Max(1, held == 0 ? _servers.Length : _servers.Length * (_servers.Length - 1));
        double size = Math.Ceiling(groups.Sum(group => group.Users.Count) / parts);
        foreach (Group group in groups)
        {
            while (group.Servers.Count == held && Choose(group) is { } server)
            {
                Give(group, (int)Math.Min(Math.Min(size, group.Users.Count), Room(server, group)), server);
            }
        }
    }

    private double Room(Server server, Group group) => (_capacity - server.Load) * (group.Servers.Count + 1);

    private Server? Choose(Group group)
    {
        bool lacksReserved = group.Servers is [{ IsReserved: false }];
        return _servers
            .Where(server => server.IsOpen && !group.Servers.Contains(server) && Room(server, group) >= 1)
            .Where(server => group.Servers.Count == 0 || server.Risk < MaxRiskAsSecond || (lacksReserved && server.IsReserved))
            .OrderByDescending(server => lacksReserved && server.IsReserved)
            .ThenBy(server =>
                (server.Load / _users)
                + (server.Risk > LowRisk ? RiskWeight * server.Risk : 0)
                + (group.Servers.Exists(other => other.Node.Profile.Country == server.Node.Profile.Country) ? SameCountryWeight : 0)
            )
            .FirstOrDefault();
    }

    /// <returns>The group that has got the address. If it is a new one, <paramref name="group"/> keeps the other users.</returns>
    private Group Give(Group group, int count, Server server)
    {
        Group given = group;
        if (count < group.Users.Count)
        {
            _groups.Add(given = new Group(group.Cohort, group.Users[..count], [.. group.Servers], group.Known));
            group.Users = group.Users[count..];
        }

        bool coversFuture = given.Cohort.IsNew && given.Users[^1] == _fleet.Users.NumbersGiven;
        ulong end = given.Users[^1] + 1 + (coversFuture ? (ulong)(_users / UsersPerFutureAccount) : 0);
        server.Grants.Add(new Grant(given.Users[0], end, _nowUnixMs));
        given.Servers.ForEach(other => other.Load -= count / 2.0);
        given.Servers.Add(server);
        given.Known++;
        server.Load += (double)count / given.Servers.Count;
        server.Risk += given.Cohort.IsCleared ? 0 : count * given.RiskPerUser;
        return given;
    }

    private sealed class Server(FleetNode node, GivenAddress history, bool isOpen)
    {
        public FleetNode Node => node;

        public GivenAddress History => history;

        /// <summary>Whether it can be given to users now.</summary>
        public bool IsOpen => isOpen;

        public List<Grant> Grants { get; } = [];

        public double Risk { get; set; }

        public double Load { get; set; }

        /// <summary>How well it suits as a reserved server: it has many cleared users, and few others.</summary>
        public double Fitness { get; set; }

        public bool IsReserved { get; set; }
    }

    /// <summary>A part of a cohort.</summary>
    private sealed class Group(Cohort cohort, ArraySegment<ulong> users, List<Server> servers, int known)
    {
        public Cohort Cohort => cohort;

        public ArraySegment<ulong> Users { get; set; } = users;

        /// <summary>Its servers that work.</summary>
        public List<Server> Servers => servers;

        /// <summary>The number of its unbanned servers, including those that are down.</summary>
        public int Known { get; set; } = known;

        public double RiskPerUser => Math.Max(double.Epsilon, cohort.Suspicion * (1 - LeakModel.Spared));
    }
}
