namespace NexaLoak.Orchestrator.Api;

/// <summary>A crash or a hang of a program that the node supervises.</summary>
/// <param name="UnixMs">When it happened.</param>
/// <param name="Text">The program and the reason.</param>
internal sealed record ProgramCrash(long UnixMs, string Text);
