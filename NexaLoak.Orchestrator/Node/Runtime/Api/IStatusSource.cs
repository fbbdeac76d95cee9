using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Api;

/// <summary>Supplies a feature's fields of the node status. Thread-safe.</summary>
internal interface IStatusSource
{
    /// <summary>Returns the status with the feature's fields set. The default sets none.</summary>
    NodeStatus AddStatus(NodeStatus status, FleetData fleet, NodeView own) => status;

    /// <summary>The protections that the fleet lacks, dismissed or not. Only a voter with a current state is asked.</summary>
    IEnumerable<Advice> Advise(FleetData fleet, NodeView own) => [];

    /// <summary>Adds what the findings need to know beyond the replicated state. It is called every second, and must be cheap.</summary>
    NodeView AddToView(NodeView own, FleetData fleet) => own;
}
