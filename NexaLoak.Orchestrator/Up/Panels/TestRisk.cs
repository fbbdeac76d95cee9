using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Up.Panels;

/// <summary>What may go wrong if a takeover is tested with a customer's links.</summary>
internal static class TestRisk
{
    private const long MinBytesLeft = 1L << 30;
    private const long MinMsLeft = TimeSpan.MillisecondsPerHour;

    /// <summary>A sort key that puts the safest customer first.</summary>
    public static (bool StartsHold, bool IsSkipped, bool MayRunOut, bool CountsAsDevice) Of(
        PanelUser user,
        PanelSnapshot snapshot,
        long nowUnixMs
    ) => (user.Record.HoldMs > 0, !snapshot.IsImported(user), MayRunOut(user.Record, nowUnixMs), user.Record.Devices > 0);

    private static bool MayRunOut(UserRecord user, long nowUnixMs) =>
        (user.QuotaBytes > 0 && user.UsedBytes + MinBytesLeft > user.QuotaBytes)
        || (user.ExpiresUnixMs > 0 && user.ExpiresUnixMs < nowUnixMs + MinMsLeft);
}
