using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>
/// Reads the plan out of the fleet's secrets, where only voters can. An observer's address leads to a person in a country that jails people for less. Thread-safe.
/// </summary>
internal sealed partial class ObservationPlanReader(IFleetSecrets secrets, FleetState state, ObservationDocument document, ILogger<ObservationPlanReader> logger)
    : SecretDocument<ObservationPlan>(SecretNames.Observers, ObservationPlan.None, secrets, state)
{
    /// <inheritdoc/>
    protected override ObservationPlan Read(string text) => document.Read(text);

    /// <inheritdoc/>
    protected override void OnUnusable(string reason) => LogUnusable(reason);

    [LoggerMessage(LogLevel.Error, "Ban detection by observers is off: {Reason} Set the observers with "
        + "'nexaloak bans observers set FILE'.")]
    private partial void LogUnusable(string reason);
}
