using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features;

/// <summary>Asks a voter about quotas, which an exit node does not know.</summary>
internal interface IVoterQuotas
{
    /// <summary>Whether this unreported traffic uses up a quota, or nearly. Also true if the voter does not answer.</summary>
    Task<bool> IsUrgentAsync(TrafficPart uncounted, CancellationToken cancellationToken);
}
