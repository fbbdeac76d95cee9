namespace NexaLoak.Orchestrator.Fleet.Provisioning;

/// <summary>How much a server has to do.</summary>
/// <param name="SeenUnixMs">When it said so, in milliseconds since 1970-01-01 UTC.</param>
/// <param name="KilobitsPerSecond">What goes through its network interfaces, the busier direction.</param>
/// <param name="Connections">Open connections of its users.</param>
internal sealed record ServerLoad(long SeenUnixMs, long KilobitsPerSecond, int Connections)
{
    private const long FreshMs = 300_000;

    /// <summary>Whether it still says something: a server tells anew every minute.</summary>
    public bool IsFresh(long nowUnixMs) => nowUnixMs - SeenUnixMs < FreshMs;
}
