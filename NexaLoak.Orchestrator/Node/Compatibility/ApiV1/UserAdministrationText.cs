using NexaLoak.Orchestrator.Api.Pipeline;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Vpn.Impact;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>Renders lists, extensions, usage and bulk changes as text.</summary>
internal static class UserAdministrationText
{
    /// <summary>One line per user, and the total if they are only a page.</summary>
    public static string List(Page<UserResponse> page, RequestContext context)
    {
        if (page.Total == 0)
        {
            return context.Fleet.Users.Users.IsEmpty ? "There are no users. Add one with 'nexaloak users add NAME'." : "No user matches.";
        }

        bool showsSeen = bool.TryParse(context.Http.Request.Query[nameof(V1ListQuery.Seen)], out bool seen) && seen;
        FleetData fleet = context.Fleet;
        AccessOffer? offer = AccessOffer.Of(context.Get<ImpactCheck>().Stable(fleet));
        IEnumerable<string> lines = page.Items.Select(user =>
            UserText.Describe(user, context.NowUnixMs, showsSeen) + (HasNoLink(user.Name) ? "; no link, see 'users show'" : "")
        );
        string total = $"This page has {page.Items.Count} of {Plural.Of(page.Total, "user")}.";
        return string.Join('\n', page.Items.Count == page.Total ? lines : lines.Append(total));

        // A fleet without any inbound for its users is still being set up, or runs its engine elsewhere.
        bool HasNoLink(string name) =>
            offer is { Paths.Count: > 0 } && fleet.Users.Users.TryGetValue(name, out FleetUser? user) && offer.For(user).Length == 0;
    }

    /// <summary>The user, and what an extension cannot have changed.</summary>
    public static string Extended(UserResponse user, long nowUnixMs) =>
        UserText.Describe(user, nowUnixMs)
        + (user is { ExpiresAt: null, HoldSeconds: null } ? "\nThe time stays unlimited." : "")
        + (user.QuotaBytes is null ? "\nThe traffic stays unlimited." : "")
        + WarnOfRefusal(user)
        + ImpactText.Describe(user.Impact);

    /// <summary>A further line if the user cannot connect after a change, with the remedy.</summary>
    public static string WarnOfRefusal(UserResponse user) =>
        user.State switch
        {
            "disabled" => "\nThe user cannot connect until you enable the account.",
            "expired" => "\nThe user cannot connect, because the account has expired. 'users extend NAME --renew' starts a new period.",
            "quota_exceeded" =>
                "\nThe user cannot connect, because the quota is used up. 'users extend' with --renew starts a new period, and with "
                    + "--top-up adds data to this one.",
            _ => "",
        };

    /// <summary>The total, and a line for each day since the first one with traffic.</summary>
    public static string Usage(UserUsageResponse usage) =>
        $"{usage.Name}: {ByteSize.Describe(usage.TotalBytes)} in {usage.Days.Count} days, "
        + (usage.LastSeenAt is null ? "never seen" : $"last seen {UserText.Moment(usage.LastSeenAt)}")
        + string.Concat(usage.Days.SkipWhile(day => day.Bytes == 0).Select(day => $"\n{day.Date}  {ByteSize.Describe(day.Bytes), 10}"));

    /// <summary>A preview, or the result of a bulk change.</summary>
    public static string Bulk(BulkUsersResponse result)
    {
        string done = result.Action switch
        {
            "extend" => "extended",
            "shorten" => "shortened",
            "refund" => "left with less extra data",
            "edit" => "changed",
            "reset" => "reset to zero usage",
            "delete" => "removed",
            "renew" => "renewed",
            ExtendUserRequest.Renewal => "given a new period",
            ExtendUserRequest.TopUp => "topped up",
            var action => $"{action}d",
        };
        string verb =
            result.Selection is not null ? "would be"
            : result.Changed == 1 ? "was"
            : "were";
        (int unnamed, int unchanged) = (result.Changed - result.Names.Count, result.Matched - result.Changed);
        string reason = result.Action switch
        {
            "extend" => "unlimited already",
            ExtendUserRequest.Renewal => "no time was given, or there is no plan or term to repeat",
            ExtendUserRequest.TopUp => "expired or unlimited",
            "refund" => "no top-up or carried data",
            _ => "nothing to change",
        };
        return (result.Matched == 0 ? "No user matches the selection" : $"{Plural.Of(result.Changed, "user")} {verb} {done}")
            + (result.Changed == 0 ? "" : $": {string.Join(", ", result.Names)}")
            + (unnamed == 0 ? "." : $" and {unnamed} more.")
            + (unchanged == 0 ? "" : $" Skipped {Plural.Of(unchanged, "user")}: {reason}.")
            + ImpactText.Describe(result.Impact)
            + (result.Notice is null ? "" : $"\n{result.Notice}")
            + UserText.WarnOfDevices(result.DeviceWarnings);
    }
}
