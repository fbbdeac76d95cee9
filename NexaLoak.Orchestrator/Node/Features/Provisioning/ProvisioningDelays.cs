using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>Gives the status the delays of the cloud config, so that a wait that the operator chose is not overdue.</summary>
internal sealed class ProvisioningDelays(CloudPlanReader plans) : IStatusSource
{
    /// <inheritdoc/>
    public NodeView AddToView(NodeView own, FleetData fleet)
    {
        CloudPlan plan = plans.Current;
        return own with
        {
            ProvisionAfterMs = (long)plan.ReplaceAfter.TotalMilliseconds,
            OrphanGraceMs = (long)plan.OrphanGrace.TotalMilliseconds,
        };
    }
}
