namespace NexaLoak.Orchestrator.Features;

/// <summary>Connects to this server's VPN engine as a user does. Thread-safe.</summary>
internal interface IEndToEndCheck
{
    /// <summary>Checks every inbound of the running configuration now, within 10 seconds.</summary>
    /// <returns>One result per inbound and target. Inbounds that cannot be checked have none.</returns>
    Task<IReadOnlyList<EndToEndResult>> RunAsync(CancellationToken cancellationToken);
}
