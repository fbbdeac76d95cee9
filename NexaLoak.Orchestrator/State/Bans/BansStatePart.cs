using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Bans;

/// <summary>This feature's part of the replicated state.</summary>
internal sealed class BansStatePart : IStatePart
{
    /// <inheritdoc/>
    public void Encode(FleetData fleet, FleetSnapshot snapshot) => snapshot.Bans = fleet.Bans.ToRecord();

    /// <inheritdoc/>
    public FleetData Decode(FleetData fleet, FleetSnapshot snapshot) => fleet with { Bans = FleetBans.From(snapshot.Bans) };

    /// <inheritdoc/>
    public FleetData RemoveServer(FleetData fleet, FleetNode node, CommandOrigin origin) =>
        fleet with
        {
            Bans = fleet.Bans.Without(node.Name).WithoutSpares(spare => spare.Server == node.Name),
        };
}
