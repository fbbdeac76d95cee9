namespace NexaLoak.Orchestrator.Api;

/// <summary>The private network over all servers.</summary>
/// <param name="Text">How it is, in words.</param>
/// <param name="Links">Who reaches whom straight; empty when that are more than anybody could look at.</param>
/// <param name="Detours">The ways that lead through others: the servers from end to end.</param>
internal sealed record LiveMesh(string Text, IReadOnlyList<LiveMeshLink> Links, IReadOnlyList<IReadOnlyList<string>> Detours);
