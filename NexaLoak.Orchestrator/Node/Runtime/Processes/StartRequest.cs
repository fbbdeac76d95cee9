namespace NexaLoak.Orchestrator.Processes;

/// <summary>The outcome of a request to a <see cref="ProcessSupervisor"/>. All callers who ask before it is handled share one.</summary>
internal sealed class StartRequest
{
    /// <summary>Whether a current process is restarted too.</summary>
    public bool IsRestart { get; set; }

    /// <summary>Completes when the program runs, is unwanted, or has failed.</summary>
    public TaskCompletionSource Handled { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes with the reason when the program has exited, or could not be started.</summary>
    public TaskCompletionSource<string> Failed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public void Fail(string reason)
    {
        Failed.TrySetResult(reason);
        Handled.TrySetResult();
    }
}
