using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Mesh.Guests;

/// <summary>The commands about machines in the mesh that are no servers of the fleet.</summary>
internal static class GuestCommands
{
    private const int Most = 1_000;

    /// <summary>An operator lets one in. The same one again changes nothing: the first answer may have got lost.</summary>
    public static Transition Add(FleetData fleet, AddGuest add, CommandOrigin origin)
    {
        if (!FleetGuests.IsId(add.Id) || string.IsNullOrWhiteSpace(add.Name) || add.Name.Length > FleetLimits.NameLength || !FleetRules.IsText(add.Name) || add.Key.Length != MeshKeys.Bytes || add.SharedKey.Length != MeshKeys.Bytes)
        {
            return Transition.Invalid(fleet, $"A guest of the mesh needs an id from 1 to {FleetGuests.HighestId}, a name of at most {FleetLimits.NameLength} characters, and two keys of {MeshKeys.Bytes} bytes.");
        }

        if (!fleet.Nodes.TryGetValue(add.Gate, out FleetNode? gate) || gate.IsBehindNat)
        {
            return NoGate(fleet, add.Gate);
        }

        var guest = new Guest { Id = add.Id, Name = add.Name, Key = add.Key, SharedKey = add.SharedKey, Gate = gate.RaftId, AddedUnixMs = origin.TimeUnixMs };
        return fleet.Guests.TryGetValue(add.Id, out Guest? known) && known with { AddedUnixMs = guest.AddedUnixMs } == guest ? Transition.Accepted(fleet)
            : known is not null ? Transition.AlreadyExists(fleet, $"{known.Name} has the id {add.Id} already. Take another one.")
            : fleet.NodeByRaftId(add.Id) is not null || fleet.Membership.Voters.Contains(add.Id) ? Transition.AlreadyExists(fleet, $"A server of the fleet has the id {add.Id}. Take another one.")
            : fleet.Nodes.ContainsKey(add.Name) || fleet.Guests.Values.Any(other => other.Name == add.Name) ? Transition.AlreadyExists(fleet, $"There is a {add.Name} in the mesh already. Take another name.")
            : fleet.Guests.Values.Any(other => other.Key == add.Key) ? Transition.AlreadyExists(fleet, "Another guest of the mesh has the same key. Make a new one.")
            : fleet.Guests.Count >= Most ? Transition.Refused(fleet, $"The mesh has {Most} guests already. Remove some first.")
            : Transition.Accepted(fleet with { Guests = fleet.Guests.Add(add.Id, guest) });
    }

    /// <summary>An operator sends one away, or it leaves by itself.</summary>
    public static Transition Remove(FleetData fleet, RemoveGuest remove) => Transition.Accepted(fleet with { Guests = fleet.Guests.Remove(remove.Id) });

    /// <summary>An operator has one come through another server.</summary>
    public static Transition Move(FleetData fleet, MoveGuest move) =>
        !fleet.Guests.TryGetValue(move.Id, out Guest? guest) ? Transition.NotFound(fleet, $"The mesh has no guest with the id {move.Id}.")
        : !fleet.Nodes.TryGetValue(move.Gate, out FleetNode? gate) || gate.IsBehindNat ? NoGate(fleet, move.Gate)
        : Transition.Accepted(fleet with { Guests = fleet.Guests.SetItem(move.Id, guest with { Gate = gate.RaftId }) });

    private static Transition NoGate(FleetData fleet, string name)
    {
        string reason = $"The fleet has no server {FleetRules.ToText(name)} that is reached from outside.";
        return fleet.Nodes.ContainsKey(name) ? Transition.Refused(fleet, reason) : Transition.NotFound(fleet, reason);
    }
}
