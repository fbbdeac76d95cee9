namespace NexaLoak.Orchestrator.Fleet.Provisioning;

/// <summary>A provider, or one of its places, that the fleet leaves alone for a while.</summary>
/// <param name="UntilUnixMs">Until when, in milliseconds since 1970-01-01 UTC.</param>
/// <param name="Reason">Why.</param>
internal sealed record ClosedCloud(long UntilUnixMs, string Reason);
