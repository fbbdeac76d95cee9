namespace NexaLoak.Orchestrator.Fleet.Provisioning;

/// <summary>An address that a censor has blocked. Providers give addresses out again, and its neighbours may be blocked too.</summary>
/// <param name="TimeUnixMs">When, in milliseconds since 1970-01-01 UTC.</param>
/// <param name="Place">Where the fleet had rented it, as <c>CLOUD/REGION</c>; empty when it had not.</param>
internal sealed record BurnedAddress(long TimeUnixMs, string Place);
