namespace NexaLoak.Orchestrator.Fleet.Clock;

/// <summary>How wrong a server's system clock is.</summary>
/// <param name="SkewMs">How far it is ahead of the fleet's time; negative if it is behind.</param>
/// <param name="SinceUnixMs">When the server first reported a skew.</param>
internal sealed record ClockSkew(long SkewMs, long SinceUnixMs);
