using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Subscriptions.Quality;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>Answers why a user cannot connect: a pure function.</summary>
internal static class UserDiagnosis
{
    /// <summary>The possible causes, the most certain first.</summary>
    /// <param name="user">The user, with links.</param>
    /// <param name="fleet">The state.</param>
    /// <param name="nowUnixMs">The time.</param>
    public static IEnumerable<Message> Of(UserResponse user, FleetData fleet, long nowUnixMs)
    {
        string[] banned = [.. fleet.Nodes.Values.Where(fleet.Bans.IsStanding).Select(node => node.Name)];
        string[] blocking =
        [
            .. fleet
                .Bans.Observers.Values.Where(observer => observer.IsFresh(nowUnixMs))
                .Where(observer => observer.BlindSinceUnixMs > 0 || fleet.Nodes.Values.Any(node => observer.Of(node) is { IsCut: true }))
                .Select(observer => observer.Network)
                .Distinct(),
        ];
        FleetUser? account = fleet.Users.Users.GetValueOrDefault(user.Name);
        bool isOutdated = !user.Online && user.LastFetchAt?.ToUnixTimeMilliseconds() < fleet.Vpn.LinksSetUnixMs;
        Message?[] causes =
        [
            user.State switch
            {
                "disabled" => Message.Of("user_disabled", $"The user is disabled."),
                "expired" => Message.Of("user_expired", $"The account has expired. Renew it."),
                "quota_exceeded" => Message.Of("user_quota_used", $"The traffic quota is used up. Renew the account, or add data."),
                _ => null,
            },
            fleet.Vpn.Version == 0 ? Message.Of("no_vpn_config", $"The fleet has no VPN config yet")
            : user.LinkProblem is { } link ? Message.Of("user_no_link", $"The user has no link. {link:reason}")
            : user.SubscriptionProblem is { } problem ? Message.Of("user_no_subscription", $"There is no subscription. {problem:reason}")
            : null,
            fleet.Published.IsEmpty && fleet.Names.Found.IsEmpty ? Message.Of("user_no_server", $"No server is in DNS.") : null,
            account is not null && ContainmentReview.IsWaiting(fleet, account.Number)
                ? Message.Of("user_waits", $"The user waits for a private server.")
                : null,
            user.RefusedDevices > 0
                ? Message.Of("user_devices_refused", $"The device limit is reached. Refused devices: {user.RefusedDevices:count}.")
                : null,
            account is not null && nowUnixMs - HardwareIds.Of(fleet, account, nowUnixMs).RefusedUnixMs < TimeSpan.MillisecondsPerDay
                ? Message.Of(
                    "user_hardware_refused",
                    $"A further device was refused the subscription. Remove an old one, or raise the limit."
                )
                : null,
            banned.Length > 0 ? Message.Of("user_servers_banned", $"Some networks block {Message.List(banned):servers}.") : null,
            blocking.Length > 0
                ? Message.Of("user_networks_blocked", $"Observers report a block in {Message.List(blocking):networks}.")
                : null,
            user is { LastFetchAt: null, LastSeenAt: null }
                ? Message.Of("user_never_seen", $"No app has fetched the subscription or connected. Send the user the link.")
            : isOutdated
                ? Message.Of("user_app_outdated", $"The VPN config is newer than the app's copy. Update the subscription in the app.")
            : null,
            DeadLocations.Describe(fleet),
            .. SlowServerFindings.ForUser(Disclosure.ToSubscription(fleet, account?.Number ?? 0)),
        ];
        return causes.OfType<Message>();
    }
}
