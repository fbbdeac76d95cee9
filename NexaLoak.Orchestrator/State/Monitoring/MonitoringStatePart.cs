using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring;

/// <summary>This feature's part of the replicated state.</summary>
internal sealed class MonitoringStatePart : IStatePart
{
    /// <inheritdoc/>
    public void Encode(FleetData fleet, FleetSnapshot snapshot)
    {
        snapshot.Vitals.AddRange(fleet.Vitals.Select(server => server.Value.ToRecord(server.Key)));
        snapshot.Speeds.AddRange(fleet.Speeds.Select(server => server.Value.ToRecord(server.Key)));
    }

    /// <inheritdoc/>
    public FleetData Decode(FleetData fleet, FleetSnapshot snapshot) =>
        fleet with
        {
            Vitals = FleetData.Empty.Vitals.AddRange(
                snapshot.Vitals.Select(server => KeyValuePair.Create(server.Node, ServerVitals.From(server.Vitals, server.SeenUnixMs)))
            ),
            Speeds = FleetData.Empty.Speeds.AddRange(
                snapshot.Speeds.Select(server => KeyValuePair.Create(server.Speed.Node, SpeedTest.From(server.Speed, server.UnixMs)))
            ),
        };

    /// <inheritdoc/>
    public FleetData RemoveServer(FleetData fleet, FleetNode node, CommandOrigin origin) =>
        fleet with
        {
            Vitals = fleet.Vitals.Remove(node.Name),
            Speeds = fleet.Speeds.Remove(node.Name),
        };
}
