using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Vitals;

/// <summary>How fast a user was at a server.</summary>
/// <param name="UnixMs">When that was tried, in milliseconds since 1970-01-01 UTC.</param>
/// <param name="DownKilobits">What he got in a second.</param>
/// <param name="UpKilobits">What he sent in a second; 0 when the other end takes nothing.</param>
/// <param name="LatencyMs">How long an answer took.</param>
internal sealed record SpeedTest(long UnixMs, ulong DownKilobits, ulong UpKilobits, uint LatencyMs)
{
    /// <summary>What a snapshot holds of it.</summary>
    public SpeedRecord ToRecord(string node) => new() { UnixMs = UnixMs, Speed = new NoteSpeed { Node = node, DownKilobits = DownKilobits, UpKilobits = UpKilobits, LatencyMs = LatencyMs } };

    /// <summary>What somebody has found.</summary>
    public static SpeedTest From(NoteSpeed speed, long unixMs) => new(unixMs, speed.DownKilobits, speed.UpKilobits, speed.LatencyMs);
}
