namespace NexaLoak.Orchestrator.Api;

/// <summary>Two servers that reach each other through the mesh.</summary>
/// <param name="One">Name of the one.</param>
/// <param name="Other">Name of the other one.</param>
/// <param name="Ms">How long the link takes, in milliseconds.</param>
internal sealed record LiveMeshLink(string One, string Other, double Ms);
