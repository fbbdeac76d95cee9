namespace NexaLoak.Orchestrator.Api;

/// <summary>A server that comes into the domain or leaves it, or would if nothing were in the way.</summary>
/// <param name="Sign"><c>+</c> or <c>−</c>.</param>
/// <param name="Address">The address.</param>
/// <param name="Server">The server's name.</param>
/// <param name="Why">Why, or what is in the way.</param>
internal sealed record LiveChange(string Sign, string Address, string Server, string Why);
