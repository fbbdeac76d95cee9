using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Mesh.Guests;

/// <summary>A machine in the mesh that is no server of the fleet: ordinary WireGuard, with one server as its only peer.</summary>
internal sealed record Guest
{
    /// <summary>Of which its address in the mesh is made.</summary>
    public required ulong Id { get; init; }

    /// <summary>Its name; empty in an extract.</summary>
    public required string Name { get; init; }

    /// <summary>Its public key; empty in the extract of a server through which it does not come.</summary>
    public required ByteString Key { get; init; }

    /// <summary>What only it and the fleet know; empty in such an extract too.</summary>
    public required ByteString SharedKey { get; init; }

    /// <summary>Raft id of the server through which it comes. It may have left the fleet: then the guest needs another one.</summary>
    public required ulong Gate { get; init; }

    /// <summary>When it was let in, in milliseconds since 1970-01-01 UTC.</summary>
    public required long AddedUnixMs { get; init; }

    /// <summary>What a snapshot holds of it.</summary>
    public GuestRecord ToRecord() => new() { Id = Id, Name = Name, Key = Key, SharedKey = SharedKey, Gate = Gate, AddedUnixMs = AddedUnixMs };

    /// <summary>What <see cref="ToRecord"/> was called on.</summary>
    public static Guest From(GuestRecord record) => new()
    {
        Id = record.Id, Name = record.Name, Key = record.Key, SharedKey = record.SharedKey, Gate = record.Gate, AddedUnixMs = record.AddedUnixMs,
    };
}
