using NexaLoak.Orchestrator.Features.Users.Administration;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Features.Subscriptions.Page;

/// <summary>What the page shows.</summary>
/// <param name="Title">The name of the service.</param>
/// <param name="SupportUrl">The support link; empty for none.</param>
/// <param name="Url">The subscription URL.</param>
/// <param name="Announcements">The current announcements.</param>
/// <param name="Servers">The user's entries, shown only while the account works.</param>
/// <param name="User">The user. The page omits the name, which exit nodes must not learn.</param>
/// <param name="Traffic">The fleet's traffic counters.</param>
/// <param name="NowUnixMs">The time.</param>
internal sealed record PageContent(
    string Title,
    string SupportUrl,
    string Url,
    IReadOnlyList<string> Announcements,
    IReadOnlyList<ClientServer> Servers,
    FleetUser User,
    FleetTraffic Traffic,
    long NowUnixMs
)
{
    /// <summary>What the user has left.</summary>
    public Balance Balance => Balance.Of(User, Traffic, NowUnixMs);

    /// <summary>The visitor's system; <c>null</c> if it is unknown.</summary>
    public ClientSystem? System { get; init; }

    /// <summary>The app that the operator recommends; empty for the default.</summary>
    public string RecommendedApp { get; init; } = "";

    /// <summary>Whether the page lists the single links, which need no hardware ID.</summary>
    public bool ShowsServers { get; init; } = true;

    /// <summary>What the user can quote to support. The search for users finds it, and it is too short to connect with.</summary>
    public string Reference => User.Id[..UserSearch.MinUuidPrefix];

    /// <summary>Whether the account works, and has a server.</summary>
    public bool HasAccess => User.IsServed(NowUnixMs) && Servers.Count > 0;
}
