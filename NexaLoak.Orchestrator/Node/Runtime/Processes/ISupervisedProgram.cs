namespace NexaLoak.Orchestrator.Processes;

/// <summary>
/// What a <see cref="ProcessSupervisor"/> needs to know about a program. An <see cref="OperatorException"/> or an I/O error from any
/// member counts as a failure of the program, which is then restarted.
/// </summary>
internal interface ISupervisedProgram
{
    /// <summary>Completes when the program has answered, or throws a socket error; <c>null</c> if it has no such probe.</summary>
    Func<CancellationToken, Task>? Probe => null;

    /// <summary>Its CPU time so far, which tells a hung program from a busy one; zero if that is unknown.</summary>
    CpuTime ReadCpuTime() => default;

    /// <summary>Compares what should run with what does. A process that an earlier node has left is adopted if it is current.</summary>
    Task<ProgramState> InspectAsync(CancellationToken cancellationToken);

    /// <summary>Starts the program, in place of a running one.</summary>
    Task LaunchAsync(CancellationToken cancellationToken);

    /// <summary>Kills the program if it runs.</summary>
    Task KillAsync(CancellationToken cancellationToken);

    /// <summary>Completes when the program has exited, with the reason as a sentence.</summary>
    Task<string> WaitForExitAsync(CancellationToken cancellationToken);

    /// <summary>Called whenever the program is found running. Its work may last until the token is cancelled.</summary>
    Task OnRunningAsync(CancellationToken cancellationToken);

    /// <summary>The program has exited, or could not be started.</summary>
    void OnStopped(string reason) { }

    /// <summary>The program has hung, or has exited after a successful start.</summary>
    void OnCrashed(string reason) { }
}
