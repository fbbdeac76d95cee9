namespace NexaLoak.Tests.Acceptance;

/// <summary>A marked code block of the manual.</summary>
/// <param name="Procedure">The name that the steps of one procedure share.</param>
/// <param name="Machines">Where the step applies, in order.</param>
/// <param name="File">The file that the block is saved as; <c>null</c> for commands.</param>
/// <param name="Text">The block without its indentation.</param>
internal sealed record ManualStep(string Procedure, string[] Machines, string? File, string Text);
