using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Users.Administration;

/// <summary>Creates the record of a new account: pure functions.</summary>
internal static class Sales
{
    private const long DayToleranceMs = 10 * TimeSpan.MillisecondsPerMinute;
    private const long HourToleranceMs = 10 * TimeSpan.MillisecondsPerSecond;

    /// <summary>A user with new credentials and the plan's limits, which the settings override.</summary>
    public static UserRecord NewUser(string name, Plan? plan, ChangeUsers settings, long nowUnixMs)
    {
        var user = new FleetUser
        {
            Name = name,
            Number = 0,
            Id = Guid.NewGuid().ToString(),
            Token = Guid.NewGuid().ToString(),
        };
        UserRecord added = UserChanges.Apply((plan?.ApplyTo(user, nowUnixMs) ?? user).ToRecord(), settings, nowUnixMs);
        added.QuotaBytes = settings.HasLimitBytes ? settings.LimitBytes : added.QuotaBytes;
        if (settings.Patch is { HasExpiresUnixMs: true } or { HasHoldMs: true })
        {
            // A date ends at midnight, and so is almost a whole number of days away in the minutes around midnight.
            bool isDate = added.ExpiresUnixMs % TimeSpan.MillisecondsPerDay == 0 && nowUnixMs % TimeSpan.MillisecondsPerDay != 0;
            added.TermMs =
                added.HoldMs > 0 ? added.HoldMs
                : isDate ? 0
                : TermOf(added.ExpiresUnixMs - nowUnixMs);
        }

        return added;
    }

    // The command line and shop bots send a duration as the time at which it ends. Any other date says nothing about the next term.
    private static long TermOf(long lengthMs) =>
        Whole(lengthMs, TimeSpan.MillisecondsPerDay, DayToleranceMs) ?? Whole(lengthMs, TimeSpan.MillisecondsPerHour, HourToleranceMs) ?? 0;

    private static long? Whole(long lengthMs, long unitMs, long toleranceMs) =>
        (lengthMs + toleranceMs) / unitMs * unitMs is > 0 and <= UserCommands.LongestHoldMs and var whole && lengthMs - whole <= toleranceMs
            ? whole
            : null;
}
