using Raft.Core.Groups;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Sessions;
using Raft.Core.StateMachine;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>A host whose process runs the ledger's state machine, alone or in groups.</summary>
internal sealed class NodeHost(NodeWorld world, NodeCluster cluster, RaftNodeOptions options, MachineKind kind)
    : SimulatedHost(world, cluster.Network, options)
{
    public static readonly TimeSpan RetryFor = TimeSpan.FromSeconds(3);

    public static readonly TimeSpan GroupTimeout = TimeSpan.FromSeconds(8);

    private static readonly RaftSessionOptions _clientOptions = new() { RetryFor = RetryFor, KeepAlive = Timeout.InfiniteTimeSpan };

    private readonly Dictionary<GroupId, NodeDisk> _groupDisks = [];
    private readonly Dictionary<GroupId, LedgerStore> _stores = [];

    public required bool IsWitness { get; init; }

    /// <summary>The state machine version of the next process.</summary>
    public int Version { get; set; } = cluster.Hosts is [var first, ..] ? first.Version : 1;

    /// <summary>The disk holds a restored backup that the others do not share.</summary>
    public bool IsForeign { get; set; }

    /// <summary>The group whose replica has a wrong checksum here, until the disk is wiped.</summary>
    public GroupId? DamagedGroup { get; set; }

    /// <summary>No call of an asynchronous state machine returns before this time.</summary>
    public long MachineHungUntil { get; set; }

    public override RunningNode? Process => (RunningNode?)base.Process;

    public IReadOnlyDictionary<GroupId, NodeDisk> GroupDisks => _groupDisks;

    /// <summary>The shortest time without a leader after which the node campaigns, in microseconds.</summary>
    public long ElectionTimeout => Options.Raft.ElectionTicks * NodePlan.Tick;

    public NodeDisk? DiskOf(GroupId group) => group.IsDefault ? Disk : _groupDisks.GetValueOrDefault(group);

    public NodeDisk OpenGroup(GroupId group) => _groupDisks[group] = DiskOf(group) ?? new NodeDisk(World, World.Random.Next() | 1, Disk);

    /// <returns>The microseconds that faults add.</returns>
    public long BeginDeletion() => cluster.OnDeletesGroup?.Invoke(this) ?? 0;

    public void DeleteGroup(GroupId group)
    {
        cluster.LedgerOf(group).DeletedBy.Add(Id);
        _groupDisks.Remove(group);
        _stores.Remove(group);
    }

    /// <summary>An asynchronous state machine begins to wait for I/O.</summary>
    /// <returns>The microseconds that faults add.</returns>
    public long BeginWork(bool isRare)
    {
        cluster.OnMachineWorks?.Invoke(this, isRare);
        return Process!.Scheduler.ApplyDelay + Math.Max(0, MachineHungUntil - World.Now);
    }

    public override void Crash()
    {
        if (Process is not { } process)
        {
            return;
        }

        base.Crash();
        foreach (NodeDisk disk in _groupDisks.Values)
        {
            disk.Crash();
        }

        foreach (LedgerStore store in _stores.Values)
        {
            store.Crash(World);
        }

        // Ends the timers and loops of the groups.
        _ = (process as GroupsProcess)?.Groups.DisposeAsync().AsTask();
    }

    public void Wipe()
    {
        Crash();
        (IsForeign, DamagedGroup) = (false, null);
        Disk = new NodeDisk(World, cluster.Mutant == NodeMutant.StorageIdReused ? Disk.StorageId : World.Random.Next() | 1);
        _groupDisks.Clear();
        _stores.Clear();
        Options = cluster.Plan.Founding == Founding.Join ? Options with { Configuration = ClusterConfiguration.Empty } : Options;
    }

    protected override RunningNode CreateProcess(NodeProcessClock clock, SimulatedNodeScheduler scheduler)
    {
        RunningNode process = cluster.Plan.HasGroups ? CreateGroups(clock, scheduler) : CreateSingleGroup(clock, scheduler);
        if (process.Node.Status.AwaitedFounders.Count > 0)
        {
            World.Count(NodeOccurrence.FoundersPolled);
        }

        cluster.OnStarts?.Invoke(this);
        return process;
    }

    private SingleGroupProcess CreateSingleGroup(NodeProcessClock clock, SimulatedNodeScheduler scheduler)
    {
        var logClock = new LogClock();
        bool hasSessions = cluster.Plan.HasSessions;
        LedgerMachine machine = CreateMachine(GroupId.Default, clock, logClock);
        RaftNode node = machine switch
        {
            IAsyncStateMachine inner => CreateNode(hasSessions ? AsyncSessionStateMachine.Over(inner, logClock) : inner, clock, scheduler),
            _ => CreateNode(hasSessions ? WithSessions((IStateMachine)machine, logClock) : (IStateMachine)machine, clock, scheduler),
        };
        return new SingleGroupProcess(node, hasSessions ? new RaftClient(node, _clientOptions, clock) : null, machine, clock, scheduler);
    }

    private ISnapshotStateMachine WithSessions(IStateMachine machine, LogClock logClock)
    {
        var sessions = (ISnapshotStateMachine)SessionStateMachine.Over(machine, logClock);
        return cluster.Mutant == NodeMutant.ClientClockTrusted ? new OpaqueMachine(sessions) : sessions;
    }

    private GroupsProcess CreateGroups(NodeProcessClock clock, SimulatedNodeScheduler scheduler)
    {
        var transport = new SharedTransport(cluster.Network.CreateTransport(Id, clock), time: clock)
        {
            MaxInflightBytes = cluster.Plan.GroupBudget,
        };
        var catalog = new GroupCatalog(scheduler);
        var storage = new SimulatedGroupStorage(World, this, clock);
        ulong catalogEntries = (ulong)World.Random.Between(3, 40);
        RaftNodeOptions catalogOptions = Options with { Snapshots = Options.Snapshots with { Entries = catalogEntries } };
        var node = new RaftNode(catalogOptions, Disk, transport.CreateTransport(GroupId.Default), catalog, clock, logger: null, scheduler);
        var setup = new RaftGroupSetup
        {
            CatalogNode = node,
            Catalog = catalog,
            Transport = transport,
            Storage = storage,
            CreateStateMachine = group => storage.Machines[group.Id] = CreateMachine(group.Id, clock, group.Clock),
            Node = Options,
            Options = new RaftGroupOptions
            {
                Timeout = GroupTimeout,
                BalanceLeaders = cluster.Plan.BalancesLeaders,
                TrailingEntries = (int)Options.Raft.TrailingEntries / 4,
                SnapshotEntries = (int)Options.Snapshots.Entries / 4,
            },
            Sessions = cluster.Plan.HasSessions,
            ClientOptions = _clientOptions,
            Time = clock,
        };
        return new GroupsProcess(node, setup, clock, scheduler);
    }

    private LedgerMachine CreateMachine(GroupId group, NodeProcessClock clock, LogClock logClock)
    {
        var site = new MachineSite(World, this, clock, cluster.LedgerOf(group), cluster.Plan.HasSessions ? logClock : null)
        {
            HasChecksum = cluster.Plan.HasChecksums,
        };
        return kind switch
        {
            MachineKind.Synchronous => new SyncLedgerMachine(site),
            MachineKind.Asynchronous => new AsyncLedgerMachine(site),
            _ => new DurableLedgerMachine(site, _stores[group] = _stores.GetValueOrDefault(group) ?? new LedgerStore()),
        };
    }
}
