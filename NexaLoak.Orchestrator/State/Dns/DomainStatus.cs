using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Dns;

/// <summary>How the leader fares with the domain.</summary>
/// <param name="ListedUnixMs">When the listing that <see cref="FleetData.Published"/> stems from was reported; 0 before the first.</param>
/// <param name="Frozen">Why changes are held back; empty when they are not.</param>
/// <param name="Error">Why the last try failed; empty when it did not.</param>
internal sealed record DomainStatus(long ListedUnixMs, string Frozen, string Error)
{
    /// <summary>Before the first listing.</summary>
    public static DomainStatus Unknown { get; } = new(0, "", "");

    /// <summary>Since when every try has failed; 0 while they succeed.</summary>
    public long FailingSinceUnixMs { get; init; }

    /// <summary>Whether only an operator can end that.</summary>
    public bool NeedsOperator { get; init; }

    /// <summary>What a snapshot holds of it.</summary>
    public DomainStateRecord ToRecord() => new()
    {
        ListedUnixMs = ListedUnixMs,
        Frozen = Frozen,
        Error = Error,
        FailingSinceUnixMs = FailingSinceUnixMs,
        NeedsOperator = NeedsOperator,
    };

    /// <summary>The status that <see cref="ToRecord"/> was called on.</summary>
    public static DomainStatus From(DomainStateRecord record) => new(record.ListedUnixMs, record.Frozen, record.Error)
    {
        FailingSinceUnixMs = record.FailingSinceUnixMs,
        NeedsOperator = record.NeedsOperator,
    };
}
