using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Subscriptions.Quality;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Subscriptions;

/// <summary>This feature's part of the replicated state.</summary>
internal sealed class SubscriptionsStatePart : IStatePart
{
    /// <inheritdoc/>
    public void Encode(FleetData fleet, FleetSnapshot snapshot)
    {
        snapshot.Branding = fleet.Branding.ToRecord();
        snapshot.Quality.AddRange(fleet.Quality.Select(server => server.Value.ToRecord(server.Key)));
    }

    /// <inheritdoc/>
    public FleetData Decode(FleetData fleet, FleetSnapshot snapshot) =>
        fleet with
        {
            Branding = Branding.From(snapshot.Branding),
            Quality = FleetData.Empty.Quality.AddRange(
                snapshot.Quality.Select(server => KeyValuePair.Create(server.Ratings.Node, ServerQuality.From(server)))
            ),
        };

    /// <inheritdoc/>
    public FleetData RemoveServer(FleetData fleet, FleetNode node, CommandOrigin origin) =>
        fleet with
        {
            Quality = fleet.Quality.Remove(node.Name),
        };
}
