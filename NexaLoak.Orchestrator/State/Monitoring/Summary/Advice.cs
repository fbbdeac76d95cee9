namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>A protection that a working fleet lacks. Unlike a finding, it leaves the verdict alone, and can be dismissed.</summary>
/// <param name="Id">What the operator dismisses: a stable name of lower-case letters and hyphens, such as <c>observer</c>.</param>
/// <param name="Text">The risk and its remedy.</param>
internal sealed record Advice(string Id, Message Text);
