namespace NexaLoak.Orchestrator.Features;

/// <summary>Connects to this server's VPN engine as a user does. Thread-safe.</summary>
internal interface IEndToEndCheck
{
    /// <summary>Checks every inbound of the running configuration within 10 seconds, or after a pause has ended.</summary>
    /// <returns>One result per inbound and target. Inbounds that cannot be checked have none.</returns>
    Task<IReadOnlyList<EndToEndResult>> RunAsync(CancellationToken cancellationToken);

    /// <summary>Closes the check's own connections to the engine, and opens none until the result is disposed.</summary>
    Task<IDisposable> PauseAsync(CancellationToken cancellationToken);
}
