using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Features.Health;

/// <summary>Gives the status the times for which a failed server must work before it gets users again.</summary>
internal sealed class RecoveryDelays(HealthOptions options) : IStatusSource
{
    /// <inheritdoc/>
    public NodeView AddToView(NodeView own, FleetData fleet) =>
        own with
        {
            RecoveryMs = (long)options.RecoveryTime.TotalMilliseconds,
            MaxRecoveryMs = (long)ServiceJudge.TimeToServe(uint.MaxValue, options).TotalMilliseconds,
        };
}
