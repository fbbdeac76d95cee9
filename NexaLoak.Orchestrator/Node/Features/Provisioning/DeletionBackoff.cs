namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>Spaces the attempts to delete a server. The delay follows from the deletion's age, so a new leader continues it.</summary>
internal static class DeletionBackoff
{
    private const long MinMs = 3_000;
    private const long MaxMs = 300_000;

    /// <summary>The delay before the next attempt.</summary>
    /// <param name="ageMs">Milliseconds since the deletion began.</param>
    /// <param name="retryAfter">The delay that the provider asked for, if any.</param>
    public static TimeSpan After(long ageMs, TimeSpan? retryAfter = null) =>
        TimeSpan.FromMilliseconds(Math.Max(Math.Clamp(ageMs / 2, MinMs, MaxMs), retryAfter?.TotalMilliseconds ?? 0));
}
