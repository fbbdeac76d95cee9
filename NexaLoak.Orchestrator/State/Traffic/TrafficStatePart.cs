using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Traffic;

/// <summary>This feature's part of the replicated state.</summary>
internal sealed class TrafficStatePart : IStatePart
{
    /// <inheritdoc/>
    public void Encode(FleetData fleet, FleetSnapshot snapshot) => snapshot.Traffic = fleet.Traffic.ToRecord();

    /// <inheritdoc/>
    public FleetData Decode(FleetData fleet, FleetSnapshot snapshot) => fleet with { Traffic = FleetTraffic.From(snapshot.Traffic) };

    /// <inheritdoc/>
    public FleetData RemoveServer(FleetData fleet, FleetNode node, CommandOrigin origin) =>
        fleet with
        {
            Traffic = fleet.Traffic.Without(node.Name, origin.TimeUnixMs, FleetTraffic.IsGuarded(fleet)),
        };
}
