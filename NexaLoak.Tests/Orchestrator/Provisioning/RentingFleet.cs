using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Configuration;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Features.Membership.Leaving;
using NexaLoak.Orchestrator.Features.Provisioning;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Features.Vpn.Engines;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Processes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Tests.Orchestrator.State;
using NUnit.Framework;
using Raft.Core.Consensus;
using Raft.Core.Membership;
using Raft.Core.Node.Recovery;

namespace NexaLoak.Tests.Orchestrator.Provisioning;

/// <summary>A fleet of three that rents servers, in virtual time: two of its nodes can lead, and the provider and the new servers are scripted.</summary>
internal sealed class RentingFleet : IAsyncDisposable
{
    private readonly TempDirectory _folder = new();
    private readonly ChildLauncher _launcher = new();
    private readonly List<RunningWork> _running = [];
    private readonly FakeSecrets _secrets = new();
    private FakeRaft[] _nodes = [];
    private ulong _term = 1;
    private string _settings = "";

    public RentingFleet(bool isUpgradeFinished = true)
    {
        Cloud = new ScriptedCloud(Time) { Other = new ScriptedCloud(Time) };
        Servers = new ScriptedServers(Cloud, Join);
        uint last = isUpgradeFinished ? uint.MaxValue : (uint)Command.KindOneofCase.SetNextHops;
        Send(new Command { AgreeOnKinds = new AgreeOnKinds { Kinds = { CommandKinds.Known.Where(kind => kind <= last) } } });
        for (int node = 1; node <= 3; node++)
        {
            Send(FleetBuilder.Register(node), (ulong)node);
            Send(FleetBuilder.Judge(node, NodeHealth.Healthy, ControlState.Reachable));
        }

        Send(new Command { SetVoters = new SetVoters { RaftIds = { 1, 2, 3 } } });
        Send(new Command { ReportDomain = new ReportDomain { Listing = new DomainListing { Published = { Enumerable.Range(1, 3).Select(Published) } } } });
    }

    public ManualTimeProvider Time { get; } = new();

    public FakeLog Log { get; } = new();

    public ProviderErrors Errors { get; } = new();

    public LogSink Messages { get; } = new();

    public CloudPlanReader Plans { get; private set; } = null!;

    public CloudProbe Probe { get; private set; } = null!;

    public ScriptedCloud Cloud { get; }

    public ScriptedServers Servers { get; }

    /// <summary>Whether the leader ends the membership of servers that are due to leave.</summary>
    public bool EndsMemberships { get; init; }

    /// <summary>The settings that new servers inherit.</summary>
    public VpnSettings Vpn { get; init; } = new(443) { Run = VpnRun.Child };

    public EngineFiles EngineFiles => new(_folder.Path);

    public DeletionService Deletions { get; private set; } = null!;

    public OrderService Orders { get; private set; } = null!;

    public CloudTestService Tests { get; private set; } = null!;

    public ulong Term => _term;

    /// <summary>What the operator is alerted to about provisioned servers.</summary>
    public string Alerts => string.Join('\n',
        from finding in MachineFindings.Of(Fleet, View).Concat(CostFindings.Of(Fleet, View))
        where finding.Level == VerdictLevel.NeedsYou
        select $"{finding.Headline}. {finding.You}");

    public NodeView View => new()
    {
        Name = "n1", Members = ImmutableSortedDictionary<ulong, string>.Empty, Term = _term,
        NowUnixMs = Time.GetUtcNow().ToUnixTimeMilliseconds(),
    };

    public FleetData Fleet => Log.State.View.Fleet;

    public IReadOnlyList<Machine> Machines => [.. Fleet.Machines.Machines.Values.OrderBy(machine => machine.OrderedUnixMs)];

    public IReadOnlyList<Machine> Standing => [.. Machines.Where(machine => machine.IsStanding)];

    /// <summary>The log's text of all that was ever committed, for whoever looks for secrets.</summary>
    public string EverythingCommitted => string.Concat(Log.Entries.Select(entry => Encoding.Latin1.GetString(entry.Command)));

    /// <summary>Everything that the new servers were made of and that nobody else may know.</summary>
    public string SetUpSecret => _secrets.Read("set-up")!;

    /// <summary>Starts a fleet that ends memberships, and replaces servers and deletes orphans without delay.</summary>
    public static RentingFleet StartEager(bool isUpgradeFinished)
    {
        var fleet = new RentingFleet(isUpgradeFinished) { EndsMemberships = true };
        fleet.Start(more: """ "replaceAfterMinutes": 0, "orphanMinutes": 0, """);
        return fleet;
    }

    /// <summary>Names the provider, and lets the first node lead.</summary>
    public void Start(
        string limits = """ "servers": 5, "perHour": 5, "perDay": 10, "monthly": 100 """,
        string more = """ "replaceAfterMinutes": 0, "setUp": ["mine.sh"], """,
        string entries = "one=token")
    {
        _settings = $$""" "limits": { {{limits}} }, {{more}} """;
        Configure(entries);
        _nodes = [Run(1), Run(2)];
        _nodes[0].Lead(_term);
    }

    /// <summary>Sets the entries of the cloud config, as "NAME=TOKEN NAME=TOKEN".</summary>
    public void Configure(string entries)
    {
        IEnumerable<string> clouds = entries.Split(' ').Select(entry => entry.Split('='))
            .Select(entry => $$"""{ "name": "{{entry[0]}}", "scripted": "{{entry[1]}}" }""");
        string document = $$"""{ {{_settings}} "clouds": [{{string.Join(',', clouds)}}] }""";
        _secrets.Texts["clouds"] = new DocumentBundle(document, new Dictionary<string, string> { ["mine.sh"] = "echo set up" }).ToString();
    }

    /// <summary>Goes on from an earlier state, as after a restore or, with the state unchanged, a recovery.</summary>
    public void GoBackTo(FleetData state, bool isRestore)
    {
        FleetData next = isRestore ? Restoration.Of(state, 99, Time.GetUtcNow().ToUnixTimeMilliseconds()) : state;
        _term += QuorumRecovery.TermGap;
        Array.ForEach(_nodes, node => node.Show(Role.Follower, _term));
        using var content = new MemoryStream(FleetSnapshotCodec.Encode(new FleetView(Log.State.View.AppliedIndex, next)).ToByteArray());
        Log.State.Restore(content);
        _nodes[1].Lead(_term);
    }

    /// <summary>Orders a server as an operator does, and waits until it serves.</summary>
    public async Task<Machine> ProvisionAsync(string replaces = "")
    {
        await UntilAsync(() => Fleet.Machines.Limits is not null, "the limits are known");
        string id = (await Orders.CreateAsync(new CreateOrderRequest(replaces), CancellationToken.None)).Id;
        await UntilAsync(() => Fleet.Machines.Machines[id].Stage == MachineStage.Serving, "the server serves");
        return Fleet.Machines.Machines[id];
    }

    /// <summary>An operator's own server joins.</summary>
    public async Task JoinAsync(string name, string address) => Join(
        name, address, await new Tokens(this).MakeAsync(name, address, TimeSpan.FromMinutes(1), Encoding.UTF8.GetBytes(address), default));

    /// <summary>Lets virtual time pass, in a hundred steps.</summary>
    public async Task PassAsync(int minutes)
    {
        for (int step = 0; step < 100; step++)
        {
            Time.Advance(TimeSpan.FromMinutes(minutes) / 100);
            await Task.Delay(1);
        }
    }

    public void Crash(string name) =>
        Send(new Command { JudgeNode = new JudgeNode { Name = name, Health = NodeHealth.Crashed, Control = ControlState.Unreachable } });

    public void Remove(string name) => Send(new Command { RemoveNode = new RemoveNode { Name = name, DueUnixMs = 1 } });

    /// <summary>The leader dies, and the other node leads.</summary>
    public void ChangeLeader()
    {
        FakeRaft next = _nodes.First(node => node != Log.Leader);
        FakeRaft last = Log.Leader!;
        next.Lead(++_term);
        last.Show(Role.Follower, _term);
    }

    /// <summary>Calls <paramref name="act"/> once a rented server has come to a stage, before the leader learns that this is committed.</summary>
    public void When(MachineStage stage, Action act)
    {
        bool isDone = false;
        foreach (FakeRaft node in _nodes)
        {
            node.OnCommitted = command =>
            {
                bool isThere = stage == MachineStage.Ordered
                    ? command.KindCase is Command.KindOneofCase.OrderMachine or Command.KindOneofCase.OrderSuccessor
                    : command.KindCase == Command.KindOneofCase.StepMachine && command.StepMachine.To == stage && command.StepMachine.From != stage;
                if (isThere && !isDone)
                {
                    isDone = true;
                    act();
                }
            };
        }
    }

    public void Crash(int node) => Send(FleetBuilder.Judge(node, NodeHealth.Crashed, ControlState.Unreachable));

    public void Ban(string node, ReachClass reach = ReachClass.Dark) =>
        Send(new Command { JudgeBan = new JudgeBan { Name = node, State = BanState.Standing, Reach = reach, Networks = { "AS1" } } });

    /// <summary>A rented server takes the address that was rented for it, and is found well there.</summary>
    public void TakeAddress(Machine machine)
    {
        var address = new ServerAddress { Name = machine.Name, Address = machine.NextAddress };
        if (CommandKinds.IsAgreed(Fleet, Command.KindOneofCase.MoveServers))
        {
            Send(new Command { RequestAddresses = new RequestAddresses { Servers = { address } } });
            Send(new Command { MoveServers = new MoveServers { Servers = { address } } });
        }
        else
        {
            Send(new Command { TakeAddress = new TakeAddress { Address = address.Address } }, Fleet.Nodes[machine.Name].RaftId);
        }

        Find(machine.Name, NodeHealth.Healthy);
    }

    public CommandReply Send(Command command, ulong proposer = 1)
    {
        command.Proposer = proposer;
        command.Term = _term;
        command.TimeUnixMs = Time.GetUtcNow().ToUnixTimeMilliseconds();
        return CommandReply.Parser.ParseFrom(Log.Append(_term, command.ToByteArray()).Reply.Span);
    }

    /// <summary>Lets time pass until something holds. No scenario takes long.</summary>
    public async Task UntilAsync(Func<bool> holds, string what)
    {
        long begun = Time.GetTimestamp();
        while (!holds())
        {
            string machines = string.Join('\n', Machines.Select(machine => $"{machine.Name} {machine.Stage}: {machine.Note}{machine.Failure}"));
            Assert.That(Time.GetElapsedTime(begun), Is.LessThan(TimeSpan.FromMinutes(40)), $"waited in vain: {what}\n{machines}");
            Time.Advance(TimeSpan.FromSeconds(1));
            await Task.Delay(1);
            await Task.Delay(1);
        }
    }

    /// <summary>Waits until one more server serves, and nothing is under way any more.</summary>
    public Task UntilSettledAsync(int serving = 1) => UntilAsync(
        () => Machines.Count(machine => machine.Stage == MachineStage.Serving) == serving && Machines.All(machine => machine.Stage is MachineStage.Serving or MachineStage.Gone)
            && Cloud.Servers.Count == serving,
        $"{serving} rented servers serve, and nothing is under way");

    public async ValueTask DisposeAsync()
    {
        foreach (RunningWork work in _running)
        {
            await work.DisposeAsync();
        }

        Messages.Dispose();
        _launcher.Dispose();
        _folder.Dispose();
    }

    private FakeRaft Run(ulong id)
    {
        var raft = new FakeRaft(Log, id);
        raft.Alter(status => status with { Configuration = new ClusterConfiguration([raft.Id], addresses: [KeyValuePair.Create(raft.Id, "https://10.0.0.1:7400")]) });
        var proposer = new FleetProposer(raft, Time);
        var self = new NodeDescription("c1", $"n{id}", "vpn.example.com", "example.com", _folder.Path, "", new Dictionary<NodeId, string>());
        var plans = new CloudPlanReader(_secrets, Log.State, new CloudDocument(self, [Cloud]), NullLogger<CloudPlanReader>.Instance);
        var keys = new SetUpKeys(_secrets);
        var package = new OwnPackage(new PackageShelf(_folder.Path), _folder.Path, _launcher);
        var setUp = new ServerSetUp(Servers, keys, new Tokens(this), package, new SetUpLog(_folder.Path, Time), raft, Log.State, self);
        var locator = new MachineLocator(Log.State, proposer);
        var ledger = new DeletionLedger(Log.State, proposer);
        var pauses = new CloudPauses(Log.State, proposer, Messages.CreateLogger<CloudPauses>());
        var orders = new MachineOrders(Time, plans, new EngineSupply(Vpn, EngineFiles, Log.State), pauses, Errors);
        var worker = new MachineWorker(
            Log.State, proposer, raft, keys, setUp, locator, Errors, pauses, Time, Messages.CreateLogger<MachineWorker>());
        var addresses = new AddressSweep(raft, Log.State, proposer, Time, Messages.CreateLogger<AddressSweep>());
        var meter = new CostMeter(Log.State, proposer, Time, Messages.CreateLogger<CostMeter>());
        var sweep = new OrphanSweep(raft, ledger, locator, Errors, Time, NullLogger<OrphanSweep>.Instance, addresses, meter);
        _running.Add(RunningWork.Start(new ProvisioningController(
            raft, Log.State, proposer, plans, keys, worker, orders, sweep, Time, ledger, self,
            NullLogger<ProvisioningController>.Instance)));
        if (EndsMemberships)
        {
            _running.Add(RunningWork.Start(
                new DecommissionController(raft, Log.State, proposer, new(), Time, NullLogger<DecommissionController>.Instance)));
        }

        raft.Show(Role.Follower, _term);
        var requests = new FleetRequests(Log.State, proposer, Time);
        Probe = new CloudProbe(plans);
        Plans = plans;
        Deletions = new DeletionService(raft, requests, plans);
        Orders = new OrderService(raft, requests, plans, orders, Time);
        Tests = new CloudTestService(requests, Orders, Time);
        return raft;
    }

    private void Join(string name, string address, string token)
    {
        var hash = ByteString.CopyFrom(SHA256.HashData(Convert.FromHexString(token)));
        Send(new Command { JoinFleet = new JoinFleet { SecretHash = hash, Key = ByteString.CopyFromUtf8(name), Address = address, ServicePort = 443, RaftPort = 7400 } });
        Find(name, NodeHealth.Healthy);
    }

    // The domain follows at once.
    private void Find(string name, NodeHealth health)
    {
        Send(new Command { JudgeNode = new JudgeNode { Name = name, Health = health, Control = ControlState.Reachable } });
        IEnumerable<PublishedRecord> published = Fleet.Nodes.Values.Select(node => new PublishedRecord { Address = node.Address, Node = node.Name, Term = 1 });
        Send(new Command { ReportDomain = new ReportDomain { Listing = new DomainListing { Published = { published.OrderBy(record => record.Address, StringComparer.Ordinal) } } } });
    }

    private static PublishedRecord Published(int node) => new() { Address = FleetBuilder.Address(node), Node = $"n{node}", Term = 1 };

    private sealed class Tokens(RentingFleet fleet) : IJoinTokens
    {
        public Task<string> MakeAsync(string name, string address, TimeSpan validity, byte[]? secret, CancellationToken cancellationToken)
        {
            var hash = ByteString.CopyFrom(SHA256.HashData(secret!));
            long expires = (fleet.Time.GetUtcNow() + validity).ToUnixTimeMilliseconds();
            fleet.Send(new Command { OfferJoin = new OfferJoin { SecretHash = hash, Name = name, Address = address, ExpiresUnixMs = expires } });
            return Task.FromResult(Convert.ToHexString(secret!));
        }
    }
}
