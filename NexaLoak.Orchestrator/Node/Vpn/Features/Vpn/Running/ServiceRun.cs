namespace NexaLoak.Orchestrator.Features.Vpn.Running;

/// <summary>A run of the service that somebody has asked for.</summary>
internal sealed class ServiceRun
{
    /// <summary>Completes when the service was started.</summary>
    public TaskCompletionSource Begun { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when it has ended or could not be started, and says how.</summary>
    public TaskCompletionSource<string> Ended { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
}
