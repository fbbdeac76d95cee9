using NexaLoak.Orchestrator.Fleet.Membership.Versions;

namespace NexaLoak.Orchestrator.Fleet.Traffic;

/// <summary>
/// Decides when the period of an account that is on hold starts: once its traffic exceeds an idle app's by a megabyte. This is a leaky
/// bucket. A fixed total would not do, because an idle app's probes add up to megabytes a day.
/// </summary>
internal static class FirstUse
{
    /// <summary>The excess that starts the period.</summary>
    public const ulong Bytes = 1 << 20;

    private const ulong IdleBytesPerMs = 1;

    /// <summary>Whether all servers follow this rule. Before, any byte or device starts the period.</summary>
    public static bool IsEnabled(FleetData fleet) => FleetVersion.IsActive(fleet, 6);

    /// <summary>The excess after a report of further bytes.</summary>
    public static ulong Excess(UserTraffic before, ulong bytes, long nowUnixMs)
    {
        ulong drained = (ulong)Math.Max(nowUnixMs - before.SeenUnixMs, 0) * IdleBytesPerMs;
        return before.OnHoldBytes - Math.Min(before.OnHoldBytes, drained) + Math.Min(bytes, Bytes);
    }
}
