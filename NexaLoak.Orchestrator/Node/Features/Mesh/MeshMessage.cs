namespace NexaLoak.Orchestrator.Features.Mesh;

/// <summary>What came from another server through the mesh.</summary>
/// <param name="At">When.</param>
/// <param name="From">Its name.</param>
/// <param name="Text">One line.</param>
internal sealed record MeshMessage(DateTimeOffset At, string From, string Text);
