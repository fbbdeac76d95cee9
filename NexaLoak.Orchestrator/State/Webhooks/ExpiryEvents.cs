using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Fleet.Webhooks;

/// <summary>Finds expiries and reminders of the days left. It needs one time per webhook, and no state per user.</summary>
internal static class ExpiryEvents
{
    /// <summary>The events that time has caused since the webhook was last checked.</summary>
    public static IEnumerable<WebhookEvent> Due(Webhook hook, FleetUsers users, long nowUnixMs) =>
        LeadTimes(hook)
            .SelectMany(lead => users.DueBetween(hook.CheckedUnixMs + lead, nowUnixMs + lead))
            .DistinctBy(user => user.Number)
            .Where(user => Stage(hook, user, nowUnixMs) > Stage(hook, user, hook.CheckedUnixMs))
            .Select(user => EventOf(user, nowUnixMs));

    /// <summary>The event for an edit that moves a threshold into the time that is already checked; otherwise <c>null</c>.</summary>
    public static WebhookEvent? OfEdit(Webhook hook, FleetUser? before, FleetUser user, long nowUnixMs)
    {
        int stage = Stage(hook, user, hook.CheckedUnixMs);
        bool isLeftToNextCheck = Stage(hook, user, nowUnixMs) > stage;
        return stage > Stage(hook, before, hook.CheckedUnixMs) && !isLeftToNextCheck ? EventOf(user, nowUnixMs) : null;
    }

    // Days are rounded down, as in Marzban: 3 days are left once there are fewer than 4.
    private static IEnumerable<long> LeadTimes(Webhook hook) =>
        hook.Settings.DaysLeft.Select(days => ((days + 1) * TimeSpan.MillisecondsPerDay) - 1).Append(0);

    private static int Stage(Webhook hook, FleetUser? user, long unixMs) =>
        user is { IsOff: false, ExpiresUnixMs: > 0 } ? LeadTimes(hook).Count(lead => user.ExpiresUnixMs <= unixMs + lead) : 0;

    private static WebhookEvent EventOf(FleetUser user, long nowUnixMs) =>
        new(
            user.IsExpired(nowUnixMs) ? WebhookEvent.Expired : WebhookEvent.DaysLeft,
            user.Number,
            user.Name,
            "",
            nowUnixMs,
            (uint)(Math.Max(0, user.ExpiresUnixMs - nowUnixMs) / TimeSpan.MillisecondsPerDay)
        );
}
