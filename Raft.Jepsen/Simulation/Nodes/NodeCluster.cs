using Raft.Core.Groups;
using Raft.Core.Membership;
using Raft.Core.Node;
using Raft.Core.Node.Snapshots;

namespace Raft.Jepsen.Simulation.Nodes;

/// <summary>The hosts of one seed, and the ledgers of its groups.</summary>
internal sealed class NodeCluster
{
    private readonly NodeWorld _world;
    private readonly List<NodeHost> _hosts = [];
    private readonly Dictionary<GroupId, CommandLedger> _ledgers = [];

    public NodeCluster(NodeWorld world, NodeMutant mutant)
    {
        (_world, Mutant) = (world, mutant);
        Plan = NodePlan.Draw(world);
        Network = new MutantNetwork(world, mutant);
        NodeId[] ids = [.. Enumerable.Range(1, Plan.Founders).Select(static id => new NodeId((ulong)id))];
        Founders = new ClusterConfiguration(ids, witnesses: Plan.HasWitnesses ? [ids[^1]] : []);
        Array.ForEach(ids, id => Add(Founders, Founders.IsWitness(id)));
    }

    public NodePlan Plan { get; }

    public NodeMutant Mutant { get; }

    public NodeNetwork Network { get; }

    public ClusterConfiguration Founders { get; }

    /// <summary>The members, and the nodes that are joining or leaving.</summary>
    public IReadOnlyList<NodeHost> Hosts => _hosts;

    public IEnumerable<CommandLedger> Ledgers => _ledgers.Values;

    /// <summary>The ID of the next host.</summary>
    public NodeId NextId { get; private set; } = new(1);

    /// <summary>How often all hosts were restored or recovered.</summary>
    public int Rewinds { get; set; }

    /// <summary>The only host whose checksum has differed from the others'.</summary>
    public NodeHost? Damaged { get; set; }

    /// <summary>Told when a host's state machine begins to wait for I/O, and whether that kind of call is rare.</summary>
    public Action<NodeHost, bool>? OnMachineWorks { get; set; }

    public Action<NodeHost>? OnStarts { get; set; }

    /// <summary>Told when a host begins to delete a group's data. Returns the microseconds that faults add.</summary>
    public Func<NodeHost, long>? OnDeletesGroup { get; set; }

    /// <summary>The leader of the highest term; with groups, of the catalog.</summary>
    public NodeHost? Leader => SimulatedHost.LeaderOf(Hosts);

    /// <summary>Every host runs, is ready and healthy, and follows one leader.</summary>
    public bool IsHealthy =>
        Leader is { } leader
        && Hosts.All(static host => host.Process is { IsReady: true, Health.State: RaftHealthState.Healthy })
        && Hosts.All(host => host.Process!.Node.Status.Leader == leader.Id);

    public NodeHost? Find(NodeId id) => _hosts.Find(host => host.Id == id);

    /// <summary>A random host that stores commands, if its process runs.</summary>
    public RunningNode? PickProcess() =>
        _world.Pick(Hosts) is { IsWitness: false, Process: { Clock.IsPaused: false } process } ? process : null;

    public CommandLedger LedgerOf(GroupId group) => _ledgers[group] = _ledgers.GetValueOrDefault(group) ?? new CommandLedger(_world, group);

    /// <summary>Adds a host with a new ID. It is not started yet.</summary>
    public NodeHost Add(ClusterConfiguration founders, bool isWitness)
    {
        var options = new RaftNodeOptions
        {
            Id = NextId,
            Configuration = founders,
            WaitForAllFounders = Plan.Founding == Founding.Poll,
            Raft = Plan.Options ?? NodePlan.DrawOptions(_world),
            MaxStaleness = TimeSpan.FromMicroseconds(NodePlan.MaxStaleness),
            ChecksumInterval = TimeSpan.FromMicroseconds(Plan.ChecksumInterval),
            Snapshots = new SnapshotPolicy { Entries = (ulong)_world.Random.Between(20, _world.Pick([100, 1_000])) },
        };
        NextId = new NodeId(NextId.Value + 1);
        MachineKind kind = Plan.Machine ?? _world.Pick(Enum.GetValues<MachineKind>());
        _hosts.Add(new NodeHost(_world, this, options, kind) { IsWitness = isWitness });
        return _hosts[^1];
    }

    public void Retire(NodeHost host)
    {
        _world.Log($"node {host.Id} is retired");
        _hosts.Remove(host);
        host.IsRetired = true;
        host.Crash();
    }

    public override string ToString() => string.Concat(Hosts.Select(static host => $"\n  node {host.Id}: {Describe(host.Process)}"));

    private static string Describe(RunningNode? process) =>
        process switch
        {
            null => "down",
            GroupsProcess => $"{Describe(process.Node.Status)} {process.Health.Reason}"
                + string.Concat(process.Replicas.Select(Describe)),
            _ => $"{Describe(process.Node.Status)} {process.Health.Reason}",
        };

    private static string Describe(LedgerReplica replica) => $"\n    group {replica.Ledger.Group}: {Describe(replica.Node.Status)}";

    private static string Describe(RaftStatus status) =>
        $"{status.Role} in term {status.Term}, applied {status.AppliedIndex} of {status.LastIndex}, members {status.Configuration}.";
}
