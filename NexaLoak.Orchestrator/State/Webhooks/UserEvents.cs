using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Webhooks;

/// <summary>Derives events from the states before and after any command. It visits only the users that the command touched.</summary>
internal static class UserEvents
{
    public static IEnumerable<WebhookEvent> Of(Webhook hook, FleetData before, FleetData after, Command command)
    {
        (long now, string author) = (command.TimeUnixMs, FleetRules.ToText(command.Author));
        IEnumerable<(FleetUser? Before, FleetUser? After)> touched = after
            .Users.ChangesSince(before.Users)
            .Concat(Reported(command, after.Users).Select(user => ((FleetUser?)user, (FleetUser?)user)));
        foreach ((FleetUser? old, FleetUser? user) in touched.DistinctBy(pair => (pair.After ?? pair.Before)!.Number))
        {
            if (user is null)
            {
                yield return new(WebhookEvent.Deleted, old!.Number, old.Name, author, now);
                continue;
            }

            if (!ReferenceEquals(old, user))
            {
                string?[] actions = old is null ? [WebhookEvent.Created] : [Edit(old, user, command), StatusChange(old, user, now)];
                foreach (string action in actions.OfType<string>())
                {
                    yield return new(action, user.Number, user.Name, author, now);
                }

                if (ExpiryEvents.OfEdit(hook, old, user, now) is { } expiry)
                {
                    yield return expiry;
                }
            }

            uint percent = Percent(user, after, now);
            if (user.IsServed(now) && hook.Settings.UsagePercents.Any(limit => percent >= limit && Percent(old, before, now) < limit))
            {
                yield return new(WebhookEvent.UsagePercent, user.Number, user.Name, "", now, percent);
            }
        }
    }

    private static string? Edit(FleetUser old, FleetUser user, Command command) =>
        old.SubscriptionToken != user.SubscriptionToken ? WebhookEvent.Revoked
        : old.CountedFromUnixMs != user.CountedFromUnixMs && command.UndoPurchase is null ? WebhookEvent.UsageReset
        : old with { UsedUpUntilUnixMs = user.UsedUpUntilUnixMs, NeedsExactName = user.NeedsExactName } != user ? WebhookEvent.Updated
        : null;

    private static string? StatusChange(FleetUser old, FleetUser user, long nowUnixMs) =>
        UserStates.Of(user, nowUnixMs) switch
        {
            var state when state == UserStates.Of(old, nowUnixMs) => null,
            "active" => WebhookEvent.Enabled,
            "on_hold" when old.IsOff => WebhookEvent.Enabled,
            "disabled" => WebhookEvent.Disabled,
            "quota_exceeded" => WebhookEvent.Limited,
            _ => null,
        };

    private static uint Percent(FleetUser? user, FleetData fleet, long nowUnixMs)
    {
        if (user is not { QuotaBytes: > 0 })
        {
            return 0;
        }

        var balance = Balance.Of(user, fleet.Traffic, nowUnixMs);
        return (uint)UInt128.Min(100, (UInt128)balance.UsedBytes * 100 / balance.LimitBytes);
    }

    // The users with a quota in a traffic report.
    private static IEnumerable<FleetUser> Reported(Command command, FleetUsers users)
    {
        foreach (TrafficPart part in (command.ReportTraffic ?? command.RelayReport?.Traffic)?.Parts ?? [])
        {
            ulong number = 0;
            foreach (ulong step in part.Users)
            {
                number += step;
                if (users.ByNumber.GetValueOrDefault(number) is { QuotaBytes: > 0 } user)
                {
                    yield return user;
                }
            }
        }
    }
}
