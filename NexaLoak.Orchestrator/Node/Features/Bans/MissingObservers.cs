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
            HasObservers = own.IsFresh ? HasAny(fleet) : null,
        };

    /// <inheritdoc/>
    public IEnumerable<Advice> Advise(FleetData fleet, NodeView own)
    {
        if (HasAny(fleet) is false)
        {
            yield return new Advice(
                "observer",
                Message.Of("no_observer", $"Without an observer, most blocks cannot be seen. Add one with {Advised.AddProbe():add}.")
            );
        }
    }

    private bool? HasAny(FleetData fleet) => plan.IsKnown ? plan.Current.Sources.Count > 0 || !fleet.Bans.Probes.IsEmpty : null;
}
