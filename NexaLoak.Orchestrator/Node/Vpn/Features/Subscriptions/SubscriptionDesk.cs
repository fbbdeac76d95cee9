using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Compatibility.Panels;
using NexaLoak.Orchestrator.Features.Subscriptions.Page;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;
using NexaLoak.Orchestrator.Xray.Profiles;

namespace NexaLoak.Orchestrator.Features.Subscriptions;

/// <summary>Writes the subscriptions, on servers that vote: they know all servers, and which of them serve.</summary>
internal sealed class SubscriptionDesk(
    FleetState state, ServerWays ways, ServerAssignment assignment, IFleetSecrets secrets, VpnSettings settings, VpnSite site,
    NodeDescription self, PendingFetches fetches, DeviceAdmission devices, TimeProvider time) : ISubscriptions
{
    /// <summary>How often apps are asked to update. A ban or a crash comes without warning, and the header allows no less.</summary>
    public const int UpdateHours = 1;

    /// <summary>How much of the title apps show.</summary>
    public const int TitleLength = 25;

    // What apps show of it.
    private const int AnnouncementLength = 200;

    private const string NoServer = "No server is set up for this account. Contact your provider";
    private const string Waiting = "No server is free for this account yet. Update the subscription later";

    private volatile ParsedConfig? _config;

    /// <inheritdoc/>
    public async Task<Subscription?> FindAsync(SubscriptionQuery query, CancellationToken cancellationToken)
    {
        FleetData fleet = state.View.Fleet;
        long now = time.GetUtcNow().ToUnixTimeMilliseconds();
        FleetUser? user = fleet.Users.Find(query.Token, now)
            ?? PanelTokens.Find(fleet.Users, query.Token, secrets.Read, now);
        if (user is null)
        {
            return null;
        }

        SubscriptionFormat? format = SubscriptionForms.For(query.Agent, query.Form, query.Accept, PanelUrls.For(query.Token, user, fleet));
        bool isAssignment = ServerAssignment.IsMeant(query);
        bool listsServers = (isAssignment || format is { Form: not SubscriptionForm.Page })
            && (user.IsServed(now) || LapsedAccounts.KeepsEntries(user, fleet.Traffic, now));
        DeviceVerdict verdict = listsServers ? await devices.AdmitAsync(user, query, cancellationToken).ConfigureAwait(false) : default;
        return isAssignment ? await assignment.FindAsync(user, query, verdict, cancellationToken).ConfigureAwait(false)
            : format is null ? null
            : Write(Disclosure.ToSubscription(fleet, user.Number, user.IsServed(now)), user, query, format, verdict, now);
    }

    private Subscription Write(
        FleetData fleet, FleetUser user, SubscriptionQuery query, SubscriptionFormat format, DeviceVerdict verdict, long now)
    {
        SubscriptionForm form = format.Form;
        bool hasFailover = form is SubscriptionForm.Xray or SubscriptionForm.SingBox or SubscriptionForm.Clash;
        ParsedConfig config = ConfigOf(fleet);
        PanelUrls? panel = PanelUrls.For(query.Token, user, fleet);
        var balance = Balance.Of(user, fleet.Traffic, now);
        IReadOnlyList<OrderedServer> order = ServerOrder.For(fleet, user, query.Network, query.Country, now, hasFailover);
        IReadOnlyList<ClientServer> direct =
        [
            .. ways.Into(order, fleet, user),
            .. hasFailover || query.MayNeedIpv6 ? ways.OverIpv6(order, fleet, user) : [],
            .. fleet.Containment.IsOn ? [] : ways.ByName(order, fleet, user),
        ];
        IEnumerable<ClientServer> forLocations = hasFailover && !fleet.Containment.IsOn ? ways.ForLocations(order, fleet, user) : [];
        IReadOnlyList<ClientServer> all =
        [
            .. CdnWays.Add(direct, order.Select(server => server.Obstacle), fleet.Names.Proxied)
                .Concat(forLocations.Where(entry => panel is not { KeepsEntries: true } || !entry.IsByName))
                .Select(entry => entry with { Title = Locations.TitleOf(entry, user.Name) })

                // A profile has a group for each location, and a group has only as many entries as failover needs.
                .Select(entry => panel is { KeepsEntries: true } && !entry.IsByName ? entry with { Location = entry.Title } : entry),
        ];
        bool isAdmitted = verdict is DeviceVerdict.Admitted;
        bool hasAccess = isAdmitted && user.IsServed(now) && all.Count > 0;
        string WhyNot() => !isAdmitted ? Notices.ForDevice(verdict, query.Language)
            : !user.IsServed(now) ? Notices.ForAccount(user, fleet.Traffic, query.Language, now)
            : fleet.Containment.IsOn && order.Count == 0 ? Waiting
            : NoServer;

        // Outline fetches its key at every connection, and has no place for a notice beside it.
        bool isLapsed = isAdmitted && form is not SubscriptionForm.Outline && LapsedAccounts.KeepsEntries(user, fleet.Traffic, now);
        IReadOnlyList<ClientServer> servers = hasAccess ? all : [.. isLapsed ? all : [], NoticeEntry.Of(WhyNot())];

        // Where a name is blocked, another one that the fleet serves may not be.
        string host = query.Host.Split(':')[0].ToLowerInvariant();
        string main = fleet.MainName(self.Domain);
        string domain = fleet.Names.Served.Contains(host) ? host : main;
        string address = config.Port.UrlOf(user, domain);
        string[] news = [.. fleet.Announcements.After(heard: 0, now).Select(one => one.Text)];
        (string type, string body) = form switch
        {
            SubscriptionForm.Page => ("text/html; charset=utf-8", UserPage.Of(
                new PageContent(TitleOr(domain), fleet.Branding.SupportUrl, address, news, UniqueTitles.For(all), user, fleet.Traffic, now)
                {
                    System = ClientSystem.Of(query.Agent),
                    RecommendedApp = fleet.Branding.App,
                    ShowsServers = !HardwareIds.AreRequired(fleet, user),
                },
                query.Language)),
            _ => format.Write(servers, config.Direct, config.Failover, listsAll: panel is { KeepsEntries: true },
                updateHosts: [.. fleet.Vpn.Names.Except(fleet.Names.Retired).Union([domain])]),
        };
        string title = Convert.ToBase64String(Encoding.UTF8.GetBytes(FleetRules.ToText(TitleOr(main), TitleLength)));
        var headers = new Dictionary<string, string>
        {
            ["profile-title"] = $"base64:{title}",
            ["profile-update-interval"] = UpdateHours.ToString(CultureInfo.InvariantCulture),
            ["subscription-userinfo"] = string.Create(
                CultureInfo.InvariantCulture,
                $"upload={balance.UploadBytes}; download={balance.DownloadBytes}; total={balance.LimitBytes}; "
                    + $"expire={balance.ExpiresUnixMs / 1_000}"),
            ["profile-web-page-url"] = address,
            ["cache-control"] = "no-store",

            // Happ then gives its local proxies a password. Any program on the phone could otherwise find the server through them.
            ["socks-auth-mode"] = "auto",
            ["http-auth-mode"] = "auto",
        };
        if (fleet.Branding.SupportUrl.Length > 0)
        {
            headers["support-url"] = fleet.Branding.SupportUrl;
        }

        foreach ((string name, string value) in panel?.Headers ?? [])
        {
            headers[name] = value;
        }

        if (form is SubscriptionForm.Page)
        {
            headers["content-security-policy"] = UserPage.SecurityPolicy;
            headers["referrer-policy"] = "no-referrer";
        }
        else if (isAdmitted)
        {
            fetches.Add(user.Number, query.Agent, now);
        }
        else
        {
            // Apps that know Remnawave's headers show a message of their own.
            headers["x-hwid-limit"] = "true";
            headers[verdict is DeviceVerdict.IdMissing ? "x-hwid-not-supported" : "x-hwid-max-devices-reached"] = "true";
        }

        if ((isLapsed || !isAdmitted ? WhyNot() : news.LastOrDefault()) is { } latest)
        {
            headers["announce"] = $"base64:{Convert.ToBase64String(Encoding.UTF8.GetBytes(FleetRules.ToText(latest, AnnouncementLength)))}";
        }

        return new Subscription(type, headers, body) { ServedUser = hasAccess ? user.Number : 0 };

        string TitleOr(string name) => fleet.Branding.Title.Length > 0 ? fleet.Branding.Title : name;
    }

    private ParsedConfig ConfigOf(FleetData fleet)
    {
        if (_config is { } known && ReferenceEquals(known.Text, fleet.Vpn.Text))
        {
            return known;
        }

        // The request may have come through an exit node that runs its engine, although this voter does not.
        JsonObject root = OperatorDocument.Parse(fleet.Vpn.Text, "the VPN config").ToJson();
        SubscriptionPort port = SubscriptionPort.Of(root, VpnRun.Child, settings.Port, site.Address.ToString());
        return _config = new ParsedConfig(fleet.Vpn.Text, port, DirectSites.In(root), FleetOptions.FailoverOf(root));
    }

    private sealed record ParsedConfig(string Text, SubscriptionPort Port, DirectSites Direct, FailoverMode Failover);
}
