using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Dns;

/// <summary>A DNS zone whose records the provider accepts, but users do not see.</summary>
/// <param name="Name">The zone.</param>
/// <param name="Status">The DNS provider's word, such as <c>pending</c>.</param>
/// <param name="Remedy">What the operator must do.</param>
internal sealed record InactiveZone(string Name, string Status, string Remedy)
{
    /// <summary>The problem, without a full stop.</summary>
    public Message Headline => Message.Of("zone_inactive", $"The DNS zone {Name:zone} is {Status:status}");

    /// <summary>The problem, its effect and the remedy.</summary>
    public string Describe() => $"{Headline}, so users may not see its records. {Remedy}";

    /// <summary>Its form in commands and snapshots.</summary>
    public InactiveZoneRecord ToRecord() =>
        new()
        {
            Name = Name,
            Status = Status,
            Remedy = Remedy,
        };

    /// <summary>The inverse of <see cref="ToRecord"/>; <c>null</c> for an absent or empty record.</summary>
    public static InactiveZone? From(InactiveZoneRecord? record) =>
        record is { Name.Length: > 0 } ? new(record.Name, record.Status, record.Remedy) : null;
}
