using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Relays;
using NexaLoak.Orchestrator.Providers.Dns;

namespace NexaLoak.Tests.Simulation.Fleet;

/// <summary>The true time and the true condition of everything outside the replicated state.</summary>
internal sealed class World : IDisposable
{
    /// <summary>1 January 2030.</summary>
    public const long StartUnixMs = 1_893_456_000_000;

    public const string FirstDomain = "vpn.example.com";

    private readonly Dictionary<string, List<DomainRecord>> _records = [];
    private readonly PriorityQueue<Action, (TimeSpan At, long Order)> _events = new();
    private readonly Dictionary<string, Server> _byAddress = [];
    private long _scheduled;
    private int _addresses;
    private int _servers;

    public World(FleetScenario scenario)
    {
        Scenario = scenario;
        File.WriteAllText(AuthorityFile, CertificateAuthority.ClusterCertificate);
        Random = new Random(scenario.Seed);
        Log = new ReplicatedLog(this);
        Censor = new Censor(this);
        Accounts = [new CloudAccount(this, "one"), new CloudAccount(this, "two")];
    }

    /// <summary>The names that the operator owns, in two zones.</summary>
    public static string[] Domains { get; } = [FirstDomain, "go.example.com", "go.example.org"];

    public FleetScenario Scenario { get; }

    public SimulationThread Thread { get; } = new();

    /// <summary>Holds the servers' files. It is in memory where possible, because the nodes flush each file to the disk.</summary>
    public string Directory { get; } =
        System
            .IO.Directory.CreateDirectory(Path.Combine(Path.Exists("/dev/shm") ? "/dev/shm" : "/tmp", $"nexaloak-fleet-{Guid.NewGuid():N}"))
            .FullName;

    public string AuthorityFile => Path.Combine(Directory, "ca.crt");

    /// <summary>The domain that the operator writes into the servers' files.</summary>
    public string Domain { get; set; } = FirstDomain;

    public Random Random { get; }

    public ReplicatedLog Log { get; }

    public Censor Censor { get; }

    public IReadOnlyList<CloudAccount> Accounts { get; }

    /// <summary>The records of the fleet's main name.</summary>
    public List<DomainRecord> Records => RecordsOf(Fleet.MainName(Domain));

    /// <summary>The machines that exist, members or not.</summary>
    public List<Server> Servers { get; } = [];

    /// <summary>The working servers to which an entry server can forward.</summary>
    public IEnumerable<Server> Exits => Servers.Where(server => !server.IsEntry && server.Works && server.Member is not null);

    /// <summary>Whether the operator has set the first config.</summary>
    public bool IsFounded { get; set; }

    /// <summary>The packages that the operator has uploaded, by hash.</summary>
    public Dictionary<string, Package> Packages { get; } = [];

    /// <summary>The version of the engine that the servers' package managers have installed.</summary>
    public string InstalledEngine { get; set; } = EngineModel.VersionOf(0, isBroken: false);

    /// <summary>The TXT records, by name.</summary>
    public Dictionary<string, string[]> Texts { get; } = [];

    /// <summary>The latest epoch that has been in the takeover record for the second that a node may cache it.</summary>
    public ulong AnnouncedEpoch { get; set; }

    /// <summary>The addresses at which a stranger now runs a web server.</summary>
    public HashSet<string> Strangers { get; } = [];

    /// <summary>The spare addresses that no server has had a reason to use.</summary>
    public HashSet<string> HiddenSpares { get; } = [];

    public ActiveFaults Faults { get; } = new();

    public List<(TimeSpan At, string Text)> Timeline { get; } = [];

    public HashSet<string> Seen { get; } = [];

    public Violation? Violation { get; private set; }

    public TimeSpan Now { get; set; }

    public long UnixMs => StartUnixMs + (long)Now.TotalMilliseconds;

    public FleetData Fleet => Log.State.View.Fleet;

    /// <summary>Counts the changes that the fleet may have to react to.</summary>
    public long Changes { get; private set; }

    public TimeSpan ChangedAt { get; private set; }

    /// <summary>When a fault last began or ended, or the operator last acted. Recovery is timed from here.</summary>
    public TimeSpan DisturbedAt { get; private set; }

    public long ChangesSinceDisturbance { get; private set; }

    public TimeSpan? NextEvent => _events.TryPeek(out _, out (TimeSpan At, long Order) next) ? next.At : null;

    /// <summary>Null for a name in none of the operator's zones.</summary>
    public static string? ZoneOf(string name) =>
        Domains.Select(domain => domain.Split('.', 2)[1]).FirstOrDefault(zone => name.EndsWith($".{zone}", StringComparison.Ordinal));

    public void Dispose()
    {
        Thread.Dispose();
        System.IO.Directory.Delete(Directory, recursive: true);
    }

    /// <summary>Gives each node's controllers a turn. The leader's come last, and see what <paramref name="report"/> has sent.</summary>
    public void RunNodes(Action? report = null)
    {
        Servers.ForEach(server => server.Process?.Follow());
        report?.Invoke();
        Log.Leader?.Process?.Lead();
        Servers.FindAll(server => server.Fork is { Leads: true }).ForEach(server => server.Process?.Lead());
    }

    public List<DomainRecord> RecordsOf(string name) => _records.GetValueOrDefault(name) ?? (_records[name] = []);

    public List<DomainRecord> Ipv6RecordsOf(string name) => RecordsOf($"{name} AAAA");

    public void After(TimeSpan delay, Action action) => _events.Enqueue(action, (Now + delay, _scheduled++));

    public void RunDueEvents()
    {
        while (NextEvent <= Now)
        {
            _events.Dequeue()();
            Change();
        }
    }

    public void Change() => (ChangedAt, Changes, ChangesSinceDisturbance) = (Now, Changes + 1, ChangesSinceDisturbance + 1);

    public void Disturb(string text)
    {
        Change();
        (DisturbedAt, ChangesSinceDisturbance) = (Now, 0);
        Note($"* {text}");
    }

    public void Note(string text) => Timeline.Add((Now, text));

    /// <summary>Records a violation instead of throwing, because the production code that called the model may catch exceptions.</summary>
    public void Fail(Invariant invariant, string detail) => Violation ??= new Violation(invariant, Now, detail);

    public Server? At(string address) => _byAddress.GetValueOrDefault(address);

    public Server? AtIpv6(string address) => Servers.Find(server => server.Ipv6 == address);

    public bool AnswersProbes(string address) => At(address) is { AnswersProbes: true } || Strangers.Contains(address);

    public bool GivesPages(string address) => At(address) is { Works: true } && !Censor.Hinders(address);

    /// <summary>The working engines at which a connection may end: directly, through a relay or through an entry server.</summary>
    public IEnumerable<(Server Exit, int Port)> Routes(string address, int port) =>
        At(address) switch
        {
            not { Process: not null } => [],
            { IsEntry: true } entry => entry.Works && port == EngineModel.Settings.Port ? Exits.Select(exit => (exit, port)) : [],
            var relaying when port >= PortTable.First => from relay in relaying.Replica.View.Fleet.Relays.Relays.Values
            from mapped in relay.Ports
            where relay.Entry == relaying.Name && mapped.Public == port && At(relay.ExitAddress) is { Works: true, IsEntry: false }
            select (At(relay.ExitAddress)!, mapped.Target),
            var server => server.Works ? [(server, port)] : [],
        };

    public Server AddServer(string? address = null)
    {
        var server = new Server(this, ++_servers);
        Servers.Add(server);
        server.InstalledAddress = AddAddress(server, address);
        return server;
    }

    /// <summary>Each new address is in a /24 of its own, or in a campaign one for two. The simulation opens no socket.</summary>
    public string AddAddress(Server server, string? address = null)
    {
        int number = _addresses++;
        (int range, int host) = Censor.IsCampaign ? (number / 2, number % 2) : (number, number / 16_384);
        address ??= $"11.{64 + (range % 64)}.{range / 64 % 256}.{1 + host}";
        _byAddress.Add(address, server);
        server.Addresses.Add(address);
        return address;
    }

    public void RemoveAddress(Server server, string address)
    {
        _byAddress.Remove(address);
        server.Addresses.Remove(address);
        Change();
    }

    public void Destroy(Server server)
    {
        server.Stop(isFinal: true);
        server.Addresses.ToList().ForEach(address => RemoveAddress(server, address));
        Servers.Remove(server);
    }
}
