namespace NexaLoak.Orchestrator.Api;

/// <summary>A controller that has failed and is being retried. The status may be public, so only the log has the error.</summary>
/// <param name="Server">The server that it runs on.</param>
/// <param name="Controller">Its name.</param>
/// <param name="Since">When its failures began.</param>
internal sealed record DegradedStatus(string Server, string Controller, DateTimeOffset Since);
