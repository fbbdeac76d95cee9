namespace NexaLoak.Orchestrator.Api;

/// <summary>The domain and the fleet's plan for it.</summary>
/// <param name="Name">The domain that the leader is configured with.</param>
/// <param name="Frozen">Why changes are held back; <c>null</c> when they are not.</param>
/// <param name="Error">Why the last try failed; <c>null</c> when it did not.</param>
/// <param name="Keeps">Names of the servers that it names and goes on naming.</param>
/// <param name="Changes">What will change.</param>
internal sealed record LiveDomain(string Name, string? Frozen, string? Error, IReadOnlyList<string> Keeps, IReadOnlyList<LiveChange> Changes);
