namespace NexaLoak.Orchestrator.Processes;

/// <summary>The result of <see cref="ISupervisedProgram.InspectAsync"/>.</summary>
internal enum ProgramState
{
    /// <summary>It must not run.</summary>
    Unwanted,

    /// <summary>It does not run, or has outdated settings.</summary>
    NeedsStart,

    /// <summary>It runs as it should.</summary>
    Current,
}
