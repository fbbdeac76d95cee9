using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Subscriptions;

/// <summary>This feature's part of the replicated state.</summary>
internal sealed class SubscriptionsStatePart : IStatePart
{
    /// <inheritdoc/>
    public void Encode(FleetData fleet, FleetSnapshot snapshot) => snapshot.Branding = fleet.Branding.ToRecord();

    /// <inheritdoc/>
    public FleetData Decode(FleetData fleet, FleetSnapshot snapshot) => fleet with { Branding = Branding.From(snapshot.Branding) };
}
