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
            return Transition.Invalid(fleet,
                $"An external peer needs an ID from 1 to {FleetGuests.HighestId}, a name of at most {FleetLimits.NameLength} characters, "
                    + $"and two keys of {MeshKeys.Bytes} bytes.");
        }

        if (!fleet.Nodes.TryGetValue(add.Gate, out FleetNode? gate) || gate.IsBehindNat || gate.IsEntry)
        {
            return NoGate(fleet, add.Gate);
        }

        var guest = new Guest { Id = add.Id, Name = add.Name, Key = add.Key, SharedKey = add.SharedKey, Gate = gate.RaftId, AddedUnixMs = origin.TimeUnixMs };
        return fleet.Guests.TryGetValue(add.Id, out Guest? known) && known with { AddedUnixMs = guest.AddedUnixMs } == guest ? Transition.Accepted(fleet)
            : known is not null ? Transition.AlreadyExists(fleet, $"{known.Name} already has the ID {add.Id}. Choose another one.")
            : fleet.NodeByRaftId(add.Id) is not null || fleet.Membership.Voters.Contains(add.Id)
                ? Transition.AlreadyExists(fleet, $"A server of the fleet has the ID {add.Id}. Choose another one.")
            : fleet.Nodes.ContainsKey(add.Name) || fleet.Guests.Values.Any(other => other.Name == add.Name)
                ? Transition.AlreadyExists(fleet, $"The mesh already has a member named {add.Name}. Choose another name.")
            : fleet.Guests.Values.Any(other => other.Key == add.Key)
                ? Transition.AlreadyExists(fleet, "Another external peer has the same key. Generate a new key.")
            : fleet.Guests.Count >= Most
                ? Transition.Refused(fleet, $"The mesh has {Most} external peers, which is the limit. Remove some first.")
            : Transition.Accepted(fleet with { Guests = fleet.Guests.Add(add.Id, guest) });
    }

    /// <summary>An operator sends one away, or it leaves by itself.</summary>
    public static Transition Remove(FleetData fleet, RemoveGuest remove) => Transition.Accepted(fleet with { Guests = fleet.Guests.Remove(remove.Id) });

    /// <summary>An operator has one come through another server.</summary>
    public static Transition Move(FleetData fleet, MoveGuest move) =>
        !fleet.Guests.TryGetValue(move.Id, out Guest? guest)
            ? Transition.NotFound(fleet, $"The mesh has no external peer with the ID {move.Id}.")
        : !fleet.Nodes.TryGetValue(move.Gate, out FleetNode? gate) || gate.IsBehindNat || gate.IsEntry ? NoGate(fleet, move.Gate)
        : Transition.Accepted(fleet with { Guests = fleet.Guests.SetItem(move.Id, guest with { Gate = gate.RaftId }) });

    private static Transition NoGate(FleetData fleet, string name)
    {
        string reason = fleet.Nodes.GetValueOrDefault(name) is { IsEntry: true }
            ? $"{name} is an entry server, which is not in the mesh. Choose another server."
            : $"The fleet has no publicly reachable server {FleetRules.ToText(name)}. Choose a server that is not behind NAT.";
        return fleet.Nodes.ContainsKey(name) ? Transition.Refused(fleet, reason) : Transition.NotFound(fleet, reason);
    }
}
