using System.Collections.Immutable;
using FsCheck;
using FsCheck.Fluent;
using NexaLoak.Orchestrator.Features.Dns;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Dns.Operations;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Dns;
using NexaLoak.Tests.Orchestrator.State;

namespace NexaLoak.Tests.Orchestrator.Dns;

/// <summary>Fleets in any condition over domains in any condition.</summary>
internal static class PlanGenerator
{
    private const int MaxNodes = 6;
    private const ulong Term = 5;
    private const string Name = "vpn.example.com";

    public static Arbitrary<PlanCase> Cases { get; } = Case().ToArbitrary();

    private static Gen<PlanCase> Case() =>
        from count in Gen.Choose(0, MaxNodes)
        from nodes in Node().ArrayOf(count)
        from reports in Gen.Elements(ServiceState.Unknown, ServiceState.Up, ServiceState.Up, ServiceState.Down).ArrayOf(count * count)
        from records in Record().ListOf()
        from deferred in Gen.Frequency((3, Gen.Constant(0)), (1, Gen.Choose(1, MaxNodes)))
        from names in Names()
        let all = records.Take(12).Select((record, index) => record with { Id = $"r{index}" }).ToImmutableArray()
        select new PlanCase(names(Fleet(nodes, reports), all), all, new PlanContext("c1", Name, Term, Deferred(deferred, all), FleetBuilder.Time));

    private static Gen<(NodeHealth Health, ControlState Control)> Node() =>
        from health in Gen.Elements(NodeHealth.Unknown, NodeHealth.Healthy, NodeHealth.Healthy, NodeHealth.Crashed)
        from control in Gen.Elements(ControlState.Unknown, ControlState.Reachable, ControlState.Reachable, ControlState.Unreachable)
        select (health, control);

    // Fleets that have not agreed on the newer kinds of commands, and others, where an operator wants some of the records of others.
    private static Gen<Func<FleetData, ImmutableArray<DomainRecord>, FleetData>> Names() =>
        from agreed in Gen.Elements(true, true, false)
        from wanted in Gen.Choose(0, 4)
        from restored in Gen.Choose(0, RecordDrift.MostRestorations + 1)
        select (Func<FleetData, ImmutableArray<DomainRecord>, FleetData>)((fleet, records) => agreed ? Agreed(fleet, records, wanted, restored) : fleet);

    private static FleetData Agreed(FleetData fleet, ImmutableArray<DomainRecord> records, int wanted, int restored) => fleet with
    {
        AgreedKinds = CommandKinds.Known,
        Names = FleetNames.None with
        {
            Served = [Name],
            Found = [.. records.Select((record, index) => new FoundRecord(Name, record.Address, record.Id) { IsWanted = index < wanted })],
        },
        Operations = fleet.Operations.AddRange(Enumerable.Range(1, restored).SelectMany(_ => records.Take(1)).Select((record, index) =>
            KeyValuePair.Create((ulong)index + 1, Restored((ulong)index + 1, record)))),
    };

    private static Operation Restored(ulong generation, DomainRecord record) => new()
    {
        Generation = generation,
        Id = $"o{generation}",
        Subject = new OperationSubject(OperationKind.RestoreIp, record.Owner?.Node ?? "n1", record.Address, record.Id) { Domain = Name },
        State = OperationState.Done,
        Term = Term,
        Attempt = 1,
        BegunUnixMs = FleetBuilder.Time,
        ChangedUnixMs = FleetBuilder.Time,
    };

    private static Gen<DomainRecord> Record() =>
        from address in Gen.Choose(1, MaxNodes + 2)
        from ttl in Gen.Elements(60, 60, 60, 3600)
        from proxied in Gen.Elements(false, false, false, true)
        from owner in Gen.Frequency((5, Owner("c1")), (1, Owner("c2")), (1, Gen.Constant<RecordOwner?>(null)))
        select new DomainRecord("", FleetBuilder.Address(address), owner, ttl) { IsProxied = proxied };

    private static Gen<RecordOwner?> Owner(string cluster) =>
        from node in Gen.Choose(1, MaxNodes + 2)
        from term in Gen.Frequency((60, Gen.Choose(1, (int)Term)), (1, Gen.Constant((int)Term + 1)))
        select (RecordOwner?)new RecordOwner(cluster, $"n{node}", (ulong)term);

    private static FleetData Fleet((NodeHealth Health, ControlState Control)[] nodes, ServiceState[] reports)
    {
        FleetData fleet = FleetData.Empty;
        for (int i = 0; i < nodes.Length; i++)
        {
            var node = new FleetNode
            {
                Name = $"n{i + 1}",
                RaftId = (ulong)i + 1,
                Address = FleetBuilder.Address(i + 1),
                ServicePort = 443,
                ApiAddress = "",
                RegisteredUnixMs = 0,
                Health = nodes[i].Health,
                Control = nodes[i].Control,
            };
            fleet = fleet with { Nodes = fleet.Nodes.Add(node.Name, node) };
        }

        for (int i = 0; i < reports.Length; i++)
        {
            if (reports[i] != ServiceState.Unknown)
            {
                var key = new ReportKey($"n{(i / nodes.Length) + 1}", $"n{(i % nodes.Length) + 1}");
                fleet = fleet with { Reports = fleet.Reports.Add(key, new ServiceReport(reports[i], 0)) };
            }
        }

        return fleet;
    }

    private static ImmutableHashSet<OperationSubject> Deferred(int number, ImmutableArray<DomainRecord> records) => number == 0
        ? []
        :
        [
            new OperationSubject(OperationKind.AssignIp, $"n{number}", FleetBuilder.Address(number), ""),
            .. records.Where(record => record.Owner is not null).Take(1).Select(record =>
                new OperationSubject(OperationKind.UnassignIp, record.Owner!.Node, record.Address, record.Id)),
        ];
}
