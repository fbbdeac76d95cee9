namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>The first thing that people read about the fleet.</summary>
/// <param name="Level">Who has to act.</param>
/// <param name="Headline">What is the matter.</param>
/// <param name="SinceUnixMs">Since when; 0 when that is not known.</param>
/// <param name="Doing">What the fleet does about it.</param>
/// <param name="You">What the operator has to do.</param>
/// <param name="Code">Identifies a finding for programs; <c>null</c> for most.</param>
internal sealed record Verdict(VerdictLevel Level, string Headline, long SinceUnixMs, string Doing, string You, string? Code = null);
