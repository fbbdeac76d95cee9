namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>A trouble that an operator wants to be told of.</summary>
/// <param name="Key">What stays the same as long as it goes on.</param>
/// <param name="Server">The server that it is about; empty for the fleet.</param>
/// <param name="Text">What to tell.</param>
/// <param name="Topic">Shared by the alarms that follow each other while a problem changes; <c>null</c> if the key never changes.</param>
internal sealed record Alarm(string Key, string Server, string Text, string? Topic = null);
