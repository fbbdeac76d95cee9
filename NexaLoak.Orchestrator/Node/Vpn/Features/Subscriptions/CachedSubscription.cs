using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>A subscription that an exit node has served, and what it was based on.</summary>
/// <param name="Key">Identifies the token and the form.</param>
/// <param name="Answer">The voter's answer.</param>
/// <param name="User">The user, as the exit node knew them then.</param>
/// <param name="ConfigVersion">The version of the VPN config then.</param>
/// <param name="StoredAt">When it was stored, as a monotonic timestamp.</param>
internal sealed record CachedSubscription(string Key, Subscription Answer, FleetUser User, ulong ConfigVersion, long StoredAt)
{
    /// <summary>An older server list would probably replace a better one that the app has from another server.</summary>
    public static readonly TimeSpan MaxAge = TimeSpan.FromDays(7);

    /// <summary>How long it is repeated without asking a voter.</summary>
    public static readonly TimeSpan FreshFor = TimeSpan.FromSeconds(5);

    /// <summary>The host name, network and country of the request, on which the answer also depends.</summary>
    public string Origin { get; init; } = "";

    /// <summary>Whether it is recent, and this node knows of no change that affects it: a pure function.</summary>
    public bool IsFresh(FleetData fleet, string token, long nowUnixMs, TimeSpan age) =>
        age < FreshFor
        && fleet.Vpn.Version == ConfigVersion
        && fleet.Users.ByNumber.GetValueOrDefault(User.Number) == User
        && (Answer.ServedUser == 0 ? !User.IsServed(nowUnixMs) : IsValid(fleet, token, nowUnixMs, age));

    /// <summary>Whether the user may still connect, the token still belongs to them, and the links still work: a pure function.</summary>
    public bool IsValid(FleetData fleet, string token, long nowUnixMs, TimeSpan age) =>
        age < MaxAge
        && Answer.ServedUser != 0
        && fleet.Vpn.Version == ConfigVersion
        && fleet.Users.ByNumber.GetValueOrDefault(User.Number) is { } user
        && user.IsServed(nowUnixMs)
        && (user.Id, user.Token, user.Groups, user.PanelToken) == (User.Id, User.Token, User.Groups, User.PanelToken)
        && user.LinkSettings == User.LinkSettings
        && user.Credentials == User.Credentials
        && (
            token == user.SubscriptionToken
            || (token == User.LastSubscriptionToken ? nowUnixMs < user.LastIdUntilUnixMs : user.HasPanelToken(nowUnixMs))
        );
}
