namespace NexaLoak.Orchestrator.Api;

/// <summary>A record that somebody else made for a server of the fleet.</summary>
/// <param name="Name">The name that it belongs to.</param>
/// <param name="Address">The server's address.</param>
/// <param name="Wanted">Whether the fleet is taking it over.</param>
internal sealed record FoundStatus(string Name, string Address, bool Wanted);
