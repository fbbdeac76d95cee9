using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>
/// Decides whose subscription lists servers although they refuse the user. An app that has lost its entries stays offline after the
/// payment until it updates, which a blocked name prevents.
/// </summary>
internal static class LapsedAccounts
{
    private const long KeptMs = 30 * TimeSpan.MillisecondsPerDay;

    /// <summary>Whether the user's time or data ran out recently. Nobody can pay for a disabled account.</summary>
    public static bool KeepsEntries(FleetUser user, FleetTraffic traffic, long nowUnixMs)
    {
        // The traffic that used the quota up was the last.
        long lastUse = Math.Max(traffic.Users.GetValueOrDefault(user.Number, UserTraffic.None).SeenUnixMs, user.AddedUnixMs);
        long since = user.IsExpired(nowUnixMs) ? user.ExpiresUnixMs : lastUse;
        return !user.IsOff && !user.IsServed(nowUnixMs) && nowUnixMs - since < KeptMs;
    }
}
