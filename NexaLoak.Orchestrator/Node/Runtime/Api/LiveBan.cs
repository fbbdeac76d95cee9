namespace NexaLoak.Orchestrator.Api;

/// <summary>A server that a network does not reach.</summary>
/// <param name="Server">Its name.</param>
/// <param name="Reach">How it fails, in a word or two.</param>
/// <param name="Since">Since when.</param>
/// <param name="Evidence">What was seen; empty for nothing more.</param>
internal sealed record LiveBan(string Server, string Reach, DateTimeOffset? Since, string Evidence);
