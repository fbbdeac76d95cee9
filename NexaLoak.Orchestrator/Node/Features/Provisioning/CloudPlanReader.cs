using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>Reads where the fleet rents servers out of its secrets: the providers' tokens stand there. Thread-safe.</summary>
internal sealed partial class CloudPlanReader(IFleetSecrets secrets, FleetState state, CloudDocument document, ILogger<CloudPlanReader> logger)
    : SecretDocument<CloudPlan>(SecretNames.Clouds, CloudPlan.None, secrets, state)
{
    /// <inheritdoc/>
    protected override CloudPlan Read(string text) => document.Read(text);

    /// <inheritdoc/>
    protected override void OnUnusable(string reason) => LogUnusable(reason);

    [LoggerMessage(LogLevel.Error, "Provisioning is off: {Reason} Set the providers with 'nexaloak clouds set FILE'.")]
    private partial void LogUnusable(string reason);
}
