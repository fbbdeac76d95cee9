using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Provisioning;

/// <summary>A server that carries the fleet's labels and belongs to no order or member.</summary>
/// <param name="Order">Its order label.</param>
/// <param name="Id">The provider's ID of it.</param>
/// <param name="Cloud">The entry of the cloud config that listed it last.</param>
/// <param name="Name">The name that it was ordered under; may be empty.</param>
/// <param name="Address">Its address; may be empty.</param>
internal sealed record UnknownServer(string Order, string Id, string Cloud, string Name, string Address)
{
    /// <summary>Why the last attempt to delete it failed; empty when none did.</summary>
    public string Error { get; init; } = "";

    /// <summary>Whether it is kept or being deleted.</summary>
    public ServerDecision Decision { get; init; }

    /// <summary>When it was found, or decided on.</summary>
    public long SinceUnixMs { get; init; }

    /// <summary>Its identity. Two providers may use the same ID, and entries may be renamed.</summary>
    public string Key => $"{Order}/{Id}";

    /// <summary>What an operator calls it in commands.</summary>
    public string Handle => $"{Cloud}/{Id}";

    /// <summary>The handle, with name and address where they are known.</summary>
    public string Title => $"{Name} {Address}".Trim() is { Length: > 0 } details ? $"{Handle} ({details})" : Handle;

    /// <summary>Whether the replicated state accepts it.</summary>
    public bool IsValid => CloudCommands.IsCloud(Cloud) && Order.Length > 0 && Id.Length is > 0 and <= FleetLimits.ObserverLength
        && new[] { Order, Id, Name, Address, Error }.All(FleetRules.IsText);

    /// <summary>What a command and a snapshot hold of it.</summary>
    public UnknownServerRecord ToRecord() => new()
    {
        Order = Order, MachineId = Id, Cloud = Cloud, Name = Name, Address = Address,
        Error = Error, Decision = Decision, SinceUnixMs = SinceUnixMs,
    };

    /// <summary>The inverse of <see cref="ToRecord"/>.</summary>
    public static UnknownServer From(UnknownServerRecord record) =>
        new(record.Order, record.MachineId, record.Cloud, record.Name, record.Address)
        {
            Error = record.Error, Decision = record.Decision, SinceUnixMs = record.SinceUnixMs,
        };
}
