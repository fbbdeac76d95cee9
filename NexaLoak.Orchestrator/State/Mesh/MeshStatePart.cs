using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Mesh.Guests;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Mesh;

/// <summary>This feature's part of the replicated state.</summary>
internal sealed class MeshStatePart : IStatePart
{
    /// <inheritdoc/>
    public void Encode(FleetData fleet, FleetSnapshot snapshot)
    {
        snapshot.Mesh = fleet.Mesh.ToRecord();
        snapshot.Guests.AddRange(FleetGuests.ToRecords(fleet.Guests));
    }

    /// <inheritdoc/>
    public FleetData Decode(FleetData fleet, FleetSnapshot snapshot) =>
        fleet with
        {
            Mesh = FleetMesh.From(snapshot.Mesh),
            Guests = FleetGuests.From(snapshot.Guests),
        };

    /// <inheritdoc/>
    public FleetData RemoveServer(FleetData fleet, FleetNode node, CommandOrigin origin) =>
        fleet with
        {
            Mesh = fleet.Mesh.Without(node.RaftId),
        };
}
