using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Alerts;

/// <summary>This feature's part of the replicated state.</summary>
internal sealed class AlertsStatePart : IStatePart
{
    /// <inheritdoc/>
    public void Encode(FleetData fleet, FleetSnapshot snapshot) => snapshot.Alerts = fleet.Alerts.ToRecord();

    /// <inheritdoc/>
    public FleetData Decode(FleetData fleet, FleetSnapshot snapshot) => fleet with { Alerts = FleetAlerts.From(snapshot.Alerts) };
}
