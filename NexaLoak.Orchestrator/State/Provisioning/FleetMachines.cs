using System.Collections.Immutable;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Provisioning;

/// <summary>The servers that the fleet rents, and what keeps it from renting more.</summary>
internal sealed record FleetMachines
{
    private static readonly SecondaryIndex<string, Machine> StandingByName = new(machine => machine.Name, machine => machine.IsStanding);

    /// <summary>Before the fleet has rented anything.</summary>
    public static FleetMachines None { get; } = new();

    /// <summary>How much may be rented; <c>null</c> while nobody has said where.</summary>
    public MachineLimits? Limits { get; init; }

    /// <summary>The servers by id of their order, with those that were given back lately.</summary>
    public ImmutableSortedDictionary<string, Machine> Machines { get; init; } = Empty<Machine>();

    /// <summary>What gets no orders, as <c>CLOUD</c>, <c>CLOUD/REGION</c> or <c>CLOUD/REGION/SIZE</c>.</summary>
    public ImmutableSortedDictionary<string, ClosedCloud> Closed { get; init; } = Empty<ClosedCloud>();

    /// <summary>The server that the fleet needs and cannot order; <c>null</c> for none.</summary>
    public Shortage? Shortage { get; init; }

    /// <summary>Addresses that nobody shall get.</summary>
    public ImmutableSortedDictionary<string, BurnedAddress> Burned { get; init; } = Empty<BurnedAddress>();

    /// <summary>Servers that providers list as this fleet's and that it does not know, as <c>CLOUD/ID</c>, with the time when they were found.</summary>
    public ImmutableSortedDictionary<string, long> Orphans { get; init; } = Empty<long>();

    /// <summary>How much the servers have to do, by name.</summary>
    public ImmutableSortedDictionary<string, ServerLoad> Loads { get; init; } = Empty<ServerLoad>();

    /// <summary>Bans before this moment don't keep the fleet from renting.</summary>
    public long ResumedUnixMs { get; init; }

    /// <summary>What limits automatic deletions.</summary>
    public FleetDeletions Deletions { get; init; } = FleetDeletions.None;

    /// <summary>Extra addresses and traffic.</summary>
    public FleetCosts Costs { get; init; } = FleetCosts.None;

    /// <summary>The rented server that stands behind a name; <c>null</c> when the fleet has not rented it.</summary>
    public Machine? Of(string node) => StandingByName.Find(Machines, node);

    /// <summary>Whether a server is rented, and not tested yet: nobody gets its address before.</summary>
    public bool IsTested(string node) => Of(node) is { Stage: not MachineStage.Serving };

    /// <summary>The pause in force for a key of <see cref="Closed"/>; <c>null</c> for none.</summary>
    public ClosedCloud? PauseOf(string place, long nowUnixMs) =>
        Closed.GetValueOrDefault(place) is { } pause && pause.UntilUnixMs > nowUnixMs ? pause : null;

    /// <summary>All pauses in force.</summary>
    public IEnumerable<KeyValuePair<string, ClosedCloud>> Pauses(long nowUnixMs) =>
        Closed.Where(pause => pause.Value.UntilUnixMs > nowUnixMs && !InterimDecisions.IsDecision(pause.Key));

    /// <summary>The same with another machine, or with another state of it.</summary>
    public FleetMachines With(Machine machine) => this with { Machines = Machines.SetItem(machine.Id, machine) };

    /// <summary>What a snapshot holds of it; <c>null</c> for <see cref="None"/>.</summary>
    public MachinesRecord? ToRecord()
    {
        DeletionsRecord? deletions = Deletions.ToRecord();
        CostsRecord? costs = Costs.ToRecord();
        if (Shortage is null && costs is null
            && Limits is null && ResumedUnixMs == 0 && Machines.IsEmpty && Closed.IsEmpty && Burned.IsEmpty && Orphans.IsEmpty
            && Loads.IsEmpty && deletions is null)
        {
            return null;
        }

        var record = new MachinesRecord { Limits = Limits?.ToRecord(), ResumedUnixMs = ResumedUnixMs, Deletions = deletions };
        record.Costs = costs;
        record.Machines.AddRange(Machines.Values.Select(machine => machine.ToRecord()));
        record.Closed.AddRange(Closed.Select(closed => new ClosedCloudRecord
        {
            Place = closed.Key, UntilUnixMs = closed.Value.UntilUnixMs, Reason = closed.Value.Reason, Cause = closed.Value.Cause,
        }));
        record.Shortage = Shortage?.ToRecord();
        record.Burned.AddRange(Burned.Select(burned =>
            new BurnedAddressRecord { Address = burned.Key, TimeUnixMs = burned.Value.TimeUnixMs, Place = burned.Value.Place }));
        record.Orphans.AddRange(Orphans.Select(orphan => new OrphanRecord
        {
            Cloud = orphan.Key[..orphan.Key.IndexOf('/', StringComparison.Ordinal)],
            MachineId = orphan.Key[(orphan.Key.IndexOf('/', StringComparison.Ordinal) + 1)..],
            SinceUnixMs = orphan.Value,
        }));
        record.Loads.AddRange(Loads.Select(load => new ServerLoadRecord
        {
            Node = load.Key,
            SeenUnixMs = load.Value.SeenUnixMs,
            KilobitsPerSecond = (ulong)load.Value.KilobitsPerSecond,
            Connections = (uint)load.Value.Connections,
        }));
        return record;
    }

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static FleetMachines From(MachinesRecord? record) => record is null ? None : new FleetMachines
    {
        Limits = MachineLimits.From(record.Limits),
        Costs = FleetCosts.From(record.Costs),
        Machines = None.Machines.AddRange(record.Machines.Select(machine => KeyValuePair.Create(machine.Id, Machine.From(machine)))),
        Closed = None.Closed.AddRange(record.Closed.Select(closed =>
            KeyValuePair.Create(closed.Place, new ClosedCloud(closed.UntilUnixMs, closed.Reason, closed.Cause)))),
        Shortage = Shortage.From(record.Shortage),
        Burned = None.Burned.AddRange(record.Burned.Select(burned => KeyValuePair.Create(burned.Address, new BurnedAddress(burned.TimeUnixMs, burned.Place)))),
        Orphans = None.Orphans.AddRange(record.Orphans.Select(orphan => KeyValuePair.Create($"{orphan.Cloud}/{orphan.MachineId}", orphan.SinceUnixMs))),
        Loads = None.Loads.AddRange(record.Loads.Select(load =>
            KeyValuePair.Create(load.Node, new ServerLoad(load.SeenUnixMs, (long)load.KilobitsPerSecond, (int)load.Connections)))),
        ResumedUnixMs = record.ResumedUnixMs,
        Deletions = FleetDeletions.From(record.Deletions),
    };

    private static ImmutableSortedDictionary<string, T> Empty<T>() => ImmutableSortedDictionary.Create<string, T>(StringComparer.Ordinal);
}
