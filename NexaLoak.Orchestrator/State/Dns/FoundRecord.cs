using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Dns;

/// <summary>
/// A record that names a server of the fleet and was made by somebody else: the fleet leaves it alone until an operator lets it take it over.
/// </summary>
/// <param name="Name">The name that it belongs to.</param>
/// <param name="Address">The server's address.</param>
/// <param name="RecordId">The DNS provider's id of the record.</param>
internal sealed record FoundRecord(string Name, string Address, string RecordId)
{
    /// <summary>What somebody wrote at it; empty when nobody did. Taking the record over replaces it.</summary>
    public string Comment { get; init; } = "";

    /// <summary>Whether the DNS provider answers with its own addresses.</summary>
    public bool IsProxied { get; init; }

    /// <summary>Its time to live in seconds.</summary>
    public uint TtlSeconds { get; init; }

    /// <summary>True once an operator lets the fleet take it over.</summary>
    public bool IsWanted { get; init; }

    /// <summary>What a snapshot or a report holds of it.</summary>
    public FoundRecordRecord ToRecord() => new()
    {
        Name = Name,
        Address = Address,
        RecordId = RecordId,
        Comment = Comment,
        Proxied = IsProxied,
        TtlSeconds = TtlSeconds,
        Wanted = IsWanted,
    };

    /// <summary>The record that <see cref="ToRecord"/> was called on.</summary>
    public static FoundRecord From(FoundRecordRecord record) => new(record.Name, record.Address, record.RecordId)
    {
        Comment = record.Comment,
        IsProxied = record.Proxied,
        TtlSeconds = record.TtlSeconds,
        IsWanted = record.Wanted,
    };
}
