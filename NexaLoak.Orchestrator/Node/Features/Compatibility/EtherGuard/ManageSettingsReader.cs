using NexaLoak.Orchestrator.Features;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Secrets;

namespace NexaLoak.Orchestrator.Compatibility.EtherGuard;

/// <summary>Reads what the manage API goes by out of the fleet's secrets: it holds passwords. Thread-safe.</summary>
internal sealed partial class ManageSettingsReader(IFleetSecrets secrets, FleetState state, ILogger<ManageSettingsReader> logger)
    : SecretDocument<ManageSettings>(SecretNames.ManageApi, ManageSettings.None, secrets, state)
{
    /// <inheritdoc/>
    protected override ManageSettings Read(string text) => ManageSettings.Parse(text);

    /// <inheritdoc/>
    protected override void OnUnusable(string reason) => LogUnusable(reason);

    [LoggerMessage(LogLevel.Error, "The manage API is off: {Reason} Set its passwords with 'nexaloak mesh manage FILE'.")]
    private partial void LogUnusable(string reason);
}
