using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Upgrades;

/// <summary>This feature's part of the replicated state.</summary>
internal sealed class UpgradesStatePart : IStatePart
{
    /// <inheritdoc/>
    public void Encode(FleetData fleet, FleetSnapshot snapshot) => snapshot.Rollout = fleet.Rollout?.ToRecord();

    /// <inheritdoc/>
    public FleetData Decode(FleetData fleet, FleetSnapshot snapshot) => fleet with { Rollout = Rollout.From(snapshot.Rollout) };
}
