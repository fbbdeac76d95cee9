using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet;

/// <summary>A feature's fields of <see cref="FleetData"/>. A part changes only its own fields, so their order does not matter.</summary>
internal interface IStatePart
{
    /// <summary>Writes the fields to a snapshot. Lists must be ordered, and a new field must be absent while it is empty.</summary>
    void Encode(FleetData fleet, FleetSnapshot snapshot);

    /// <summary>Returns the state with the fields read from a snapshot.</summary>
    FleetData Decode(FleetData fleet, FleetSnapshot snapshot);

    /// <summary>Returns the state without the feature's data about a server that leaves the fleet. The default removes nothing.</summary>
    FleetData RemoveServer(FleetData fleet, FleetNode node, CommandOrigin origin) => fleet;
}
