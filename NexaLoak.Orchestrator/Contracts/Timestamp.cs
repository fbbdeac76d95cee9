namespace NexaLoak.Orchestrator.Contracts;

/// <summary>Converts the replicated state's Unix milliseconds for responses.</summary>
internal static class Timestamp
{
    private static readonly long MaxUnixMs = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    /// <summary>The time, limited to the range that ISO 8601 can express.</summary>
    public static DateTimeOffset Of(long unixMs) => DateTimeOffset.FromUnixTimeMilliseconds(Math.Clamp(unixMs, 0, MaxUnixMs));

    /// <summary>The time; <c>null</c> for 0, which means "never" in the state.</summary>
    public static DateTimeOffset? OrNull(long unixMs) => unixMs == 0 ? null : Of(unixMs);
}
