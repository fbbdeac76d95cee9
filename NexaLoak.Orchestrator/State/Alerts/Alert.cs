namespace NexaLoak.Orchestrator.Fleet.Alerts;

/// <summary>A trouble that the operator was told of.</summary>
/// <param name="Text">What he was told.</param>
/// <param name="SinceUnixMs">When, in milliseconds since 1970-01-01 UTC.</param>
internal sealed record Alert(string Text, long SinceUnixMs);
