using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Clock;

/// <summary>This feature's part of the replicated state.</summary>
internal sealed class ClockStatePart : IStatePart
{
    /// <inheritdoc/>
    public void Encode(FleetData fleet, FleetSnapshot snapshot)
    {
        foreach ((string node, ClockSkew skew) in fleet.ClockSkews)
        {
            snapshot.ClockSkews.Add(
                new ClockSkewRecord
                {
                    Node = node,
                    SkewMs = skew.SkewMs,
                    SinceUnixMs = skew.SinceUnixMs,
                }
            );
        }
    }

    /// <inheritdoc/>
    public FleetData Decode(FleetData fleet, FleetSnapshot snapshot) =>
        fleet with
        {
            ClockSkews = FleetData.Empty.ClockSkews.AddRange(
                snapshot.ClockSkews.Select(skew => KeyValuePair.Create(skew.Node, new ClockSkew(skew.SkewMs, skew.SinceUnixMs)))
            ),
        };

    /// <inheritdoc/>
    public FleetData RemoveServer(FleetData fleet, FleetNode node, CommandOrigin origin) =>
        fleet with
        {
            ClockSkews = fleet.ClockSkews.Remove(node.Name),
        };
}
