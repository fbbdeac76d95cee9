using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>Notes in a voter's status that the fleet has no observer. It is no finding: a new fleet is healthy without one.</summary>
internal sealed class MissingObservers(ObservationPlanReader plan) : IStatusSource
{
    /// <inheritdoc/>
    public NodeStatus AddStatus(NodeStatus status, FleetData fleet, NodeView own) =>
        status with
        {
            HasObservers = own.IsFresh && plan.IsKnown ? plan.Current.Sources.Count > 0 || !fleet.Bans.Probes.IsEmpty : null,
        };
}
