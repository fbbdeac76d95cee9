namespace NexaLoak.Orchestrator.Processes;

/// <summary>Runs a program to its end.</summary>
internal interface IProgramRunner
{
    /// <inheritdoc cref="ProgramOutcome.OfAsync"/>
    Task<ProgramOutcome> RunAsync(IReadOnlyList<string> command, CancellationToken cancellationToken);
}
