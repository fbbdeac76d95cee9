using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns;
using NexaLoak.Orchestrator.Fleet.Dns.Operations;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Dns;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>Puts into words why a name does not show a server as it should, for the status and the log alike.</summary>
internal static class DomainNotes
{
    /// <summary>The records of others that name servers of the fleet.</summary>
    public static ImmutableArray<FoundRecord> Found(FleetData fleet, DomainContent content, string name) =>
    [
        .. content.Foreign
            .Where(record => fleet.NodeByRecord(record.Address) is not null)
            .Take(FleetLimits.FoundRecords)
            .Select(record => new FoundRecord(name, record.Address, record.Id)
            {
                Comment = FleetRules.ToText(record.Owner?.ToComment() ?? record.Comment),
                IsProxied = record.IsProxied,
                TtlSeconds = (uint)record.TtlSeconds,
            }),
    ];

    /// <summary>One line for each address that needs one.</summary>
    public static ImmutableSortedDictionary<string, string> Of(
        FleetData fleet, DomainContent content, IEnumerable<DomainRecord> disputed, string name, string domain)
    {
        ImmutableSortedDictionary<string, string>.Builder notes = FleetNames.None.Notes.ToBuilder();
        foreach (Operation operation in fleet.Operations.Values.Where(operation =>
            operation.State == OperationState.Failed && operation.Note.Length > 0 && operation.Subject.Domain == domain))
        {
            notes.TryAdd(operation.Subject.Address, operation.Note);
        }

        foreach (DomainRecord record in content.Foreign)
        {
            if (fleet.NodeByRecord(record.Address) is { } node)
            {
                notes.TryAdd(record.Address, FleetRules.ToText(Foreign(fleet, record, node, name)));
            }
        }

        foreach (DomainRecord record in disputed)
        {
            notes.TryAdd(record.Address, FleetRules.ToText(Disputed(record, name)));
        }

        return notes.ToImmutable();
    }

    /// <summary>Adds the reason why records of servers that don't serve stay.</summary>
    public static ImmutableSortedDictionary<string, string> WithHeldBack(
        this ImmutableSortedDictionary<string, string> notes, IEnumerable<DomainRecord> held, string reason) => reason.Length == 0
            ? notes
            : notes.AddRange(held.Where(record => !notes.ContainsKey(record.Address))
                .Select(record => KeyValuePair.Create(record.Address, FleetRules.ToText(reason))));

    private static string Foreign(FleetData fleet, DomainRecord record, FleetNode node, string name)
    {
        string state = fleet.Server(node).HasCrashed
            ? $"{node.Name} has crashed, but its address stays in {name}"
            : $"{name} has a manual record for {node.Name}";
        string proxied = record.IsProxied ? ". The record is proxied by the DNS provider, which blocks VPN traffic" : "";
        return $"{state}: the fleet did not create the record, and does not change it{proxied}. "
            + "Run 'nexaloak dns adopt' to let the fleet manage it.";
    }

    private static string Disputed(DomainRecord record, string name) =>
        $"The record of {record.Address} at {name} keeps being changed outside the fleet, now to "
            + $"{(record.IsProxied ? "proxied, which blocks VPN traffic" : $"a TTL of {record.TtlSeconds} s")}. The fleet has restored it "
            + $"{RecordDrift.MostRestorations} times within a day and has stopped doing so. "
            + "Find out what changes it, and restore it manually.";
}
