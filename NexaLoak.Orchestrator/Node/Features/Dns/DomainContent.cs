using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Dns.Operations;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Providers.Dns;

namespace NexaLoak.Orchestrator.Features.Dns;

/// <summary>The records of a served name, sorted into ours and others'.</summary>
internal sealed class DomainContent
{
    /// <summary>Id of a record that was added but whose real id is not known before the next listing.</summary>
    public const string NotListedYet = "";

    private readonly string _cluster;
    private readonly int _ttlSeconds;
    private readonly bool _isProxied;
    private readonly ImmutableArray<DomainRecord> _records;

    /// <summary>Sorts a listing.</summary>
    /// <param name="cluster">Id of this cluster.</param>
    /// <param name="ttlSeconds">Time to live that our records are made with.</param>
    /// <param name="records">The listing.</param>
    /// <param name="isProxied">Whether they are made such that the DNS provider answers with its own addresses.</param>
    public DomainContent(string cluster, int ttlSeconds, IEnumerable<DomainRecord> records, bool isProxied = false)
    {
        _isProxied = isProxied;
        _cluster = cluster;
        _ttlSeconds = ttlSeconds;
        _records = [.. records];
        Owned =
        [
            .. _records.Where(IsOwned)
                .OrderBy(record => record.Address, StringComparer.Ordinal)
                .ThenByDescending(record => record.Owner!.Term)
                .ThenBy(record => record.Id, StringComparer.Ordinal),
        ];
        Foreign = [.. _records.Where(record => !IsOwned(record))];
    }

    /// <summary>The records of this cluster, by address, the newest first among those of one address.</summary>
    public ImmutableArray<DomainRecord> Owned { get; }

    /// <summary>The A records among <see cref="Owned"/>. A server counts as published by its A record.</summary>
    public IEnumerable<DomainRecord> OwnedIpv4 => Owned.Where(record => !FleetRules.IsIpv6(record.Address));

    /// <summary>The records that lead users to their address: ours, and an operator's that are proxied only if ours are.</summary>
    public IEnumerable<DomainRecord> Usable =>
        Owned.Concat(Foreign.Where(record => record.Owner is null && record.IsProxied == _isProxied));

    /// <summary>All others: touched only if an operator wants that.</summary>
    public ImmutableArray<DomainRecord> Foreign { get; }

    /// <summary>True when a record is as we make them, and nobody has changed it since.</summary>
    public bool IsAsMade(DomainRecord record) => record.TtlSeconds == _ttlSeconds && record.IsProxied == _isProxied;

    /// <summary>The content after a change that has been made.</summary>
    public DomainContent After(DomainChange change, ulong term)
    {
        var made = new DomainRecord(
            change.Record?.Id ?? NotListedYet, change.Subject.Address, new RecordOwner(_cluster, change.Subject.Node, term), _ttlSeconds) { IsProxied = _isProxied };
        return new DomainContent(_cluster, _ttlSeconds, change.Subject.Kind switch
        {
            OperationKind.AssignIp => _records.Add(made),
            OperationKind.UnassignIp => _records.Where(record => record.Id != change.Subject.RecordId),
            _ => _records.Select(record => record.Id == change.Subject.RecordId ? made : record),
        }, _isProxied);
    }

    /// <summary>True when the domain is as the operation wanted it.</summary>
    public bool Shows(OperationSubject subject) => subject.Kind switch
    {
        OperationKind.AssignIp => Owned.Any(record => record.Address == subject.Address),
        OperationKind.UnassignIp => _records.All(record => record.Id != subject.RecordId),
        _ => Owned.Any(record => record.Id == subject.RecordId && IsAsMade(record)),
    };

    // A record that names us but not a node or host as we write them was not written by us.
    private bool IsOwned(DomainRecord record) => record.Owner is { } owner
        && owner.Cluster == _cluster
        && FleetRules.IsName(owner.Node)
        && (FleetRules.IsAddress(record.Address) || FleetRules.IsIpv6(record.Address));
}
