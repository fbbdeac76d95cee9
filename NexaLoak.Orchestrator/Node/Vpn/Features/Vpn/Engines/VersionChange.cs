namespace NexaLoak.Orchestrator.Features.Vpn.Engines;

/// <summary>A request to change the engine's version.</summary>
/// <param name="From">The running version.</param>
/// <param name="To">The version that the fleet wants.</param>
/// <param name="IsRollback">Whether that is the stable version, which has already run here.</param>
internal sealed record VersionChange(Engine From, Engine To, bool IsRollback)
{
    /// <summary>Completes with the reason why the version has failed here; <c>null</c> if it has not.</summary>
    public TaskCompletionSource<string?> Failure { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
}
