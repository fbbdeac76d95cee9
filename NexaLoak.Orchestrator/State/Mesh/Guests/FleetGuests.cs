using System.Collections.Immutable;
using Google.Protobuf;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Mesh.Guests;

/// <summary>The machines in the mesh that are no servers of the fleet, by id. Their ids and the servers' Raft ids are never the same, since addresses are made of both.</summary>
internal static class FleetGuests
{
    /// <summary>The highest id. EtherGuard uses those above for other things than nodes.</summary>
    public const ulong HighestId = 65_531;

    /// <summary>None.</summary>
    public static ImmutableSortedDictionary<ulong, Guest> None { get; } = ImmutableSortedDictionary<ulong, Guest>.Empty;

    /// <summary>Whether a guest may have the id.</summary>
    public static bool IsId(ulong id) => id is > 0 and <= HighestId;

    /// <summary>The first id from a given one on that no guest has.</summary>
    public static ulong FreeId(ImmutableSortedDictionary<ulong, Guest> guests, ulong from)
    {
        while (guests.ContainsKey(from))
        {
            from++;
        }

        return from;
    }

    /// <summary>What a server without a vote gets to know: all of those that come through it, and of the others where their packets go.</summary>
    public static ImmutableSortedDictionary<ulong, Guest> Extract(ImmutableSortedDictionary<ulong, Guest> guests, ulong raftId) => None.AddRange(guests.Select(guest => KeyValuePair.Create(
        guest.Key, guest.Value with
        {
            Name = "", AddedUnixMs = 0,
            Key = guest.Value.Gate == raftId ? guest.Value.Key : ByteString.Empty,
            SharedKey = guest.Value.Gate == raftId ? guest.Value.SharedKey : ByteString.Empty,
        })));

    /// <summary>What a snapshot holds.</summary>
    public static IEnumerable<GuestRecord> ToRecords(ImmutableSortedDictionary<ulong, Guest> guests) => guests.Values.Select(guest => guest.ToRecord());

    /// <summary>What <see cref="ToRecords"/> was called on.</summary>
    public static ImmutableSortedDictionary<ulong, Guest> From(IEnumerable<GuestRecord> records) => None.AddRange(records.Select(record => KeyValuePair.Create(record.Id, Guest.From(record))));
}
