namespace NexaLoak.Orchestrator.Features.Vpn.Rollouts;

/// <summary>Checks this server before and after a change.</summary>
internal interface IStepChecks
{
    /// <summary>Runs all checks once.</summary>
    Task<CheckResults> RunAsync(CancellationToken cancellationToken);

    /// <summary>Whether <c>vpn.port</c> accepts a connection.</summary>
    Task<bool> IsListeningAsync(CancellationToken cancellationToken);
}
