namespace NexaLoak.Orchestrator.Fleet.Membership;

/// <summary>A server that somebody else has. What it knew is to be replaced.</summary>
/// <param name="TimeUnixMs">When the operator said so.</param>
/// <param name="WasVoter">Whether it could read all of the fleet's secrets.</param>
internal sealed record Seizure(long TimeUnixMs, bool WasVoter);
