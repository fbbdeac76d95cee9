namespace NexaLoak.Orchestrator.Fleet.Countries;

/// <summary>A user was sent to a server.</summary>
/// <param name="Server">Name of the server.</param>
/// <param name="UnixMs">When, in milliseconds since 1970-01-01 UTC.</param>
internal sealed record Reservation(string Server, long UnixMs)
{
    /// <summary>Whether he may still come, also by a clock that was ahead.</summary>
    public bool IsAwaited(long nowUnixMs) => Math.Abs(nowUnixMs - UnixMs) < FleetPools.AwaitedMs;
}
