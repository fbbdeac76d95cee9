using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Api;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Users;
using NexaLoak.Orchestrator.Features.Vpn;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Compatibility.Marzban;

/// <summary>Writes users of one state as Marzban does. It reads the VPN config once per set of groups, not once per user.</summary>
internal sealed class MarzbanUserWriter
{
    private readonly Dictionary<string, (ClientServer[] Servers, string? Site)> _byGroups = [];
    private readonly IServiceProvider _services;
    private readonly FleetData _fleet;
    private readonly VpnConfigurator _configurator;
    private readonly JsonObject _config;

    public MarzbanUserWriter(IServiceProvider services, FleetData fleet)
    {
        (_services, _fleet, _configurator) = (services, fleet, services.GetRequiredService<VpnConfigurator>());
        string[] names = fleet.NamesInUse(services.GetRequiredService<NodeDescription>().Domain);
        _config = fleet.Vpn.Version == 0 ? [] : _configurator.Fill(OperatorDocument.Parse(fleet.Vpn.Text, "the VPN config"), fleet, names);
        Inbounds = [.. MarzbanInbound.In(_config)];
    }

    public IReadOnlyList<MarzbanInbound> Inbounds { get; }

    /// <summary>Marzban's user object. A user without a UUID, who has been removed, gets no links.</summary>
    public JsonObject Write(FleetUser user, long nowUnixMs)
    {
        UserResponse shown = UserMapping.ToResponse(user, _fleet, nowUnixMs);
        (ClientServer[] servers, string? site) = user.Id.Length == 0 ? ([], null) : AccessOf(user, shown);
        IEnumerable<string> links = servers.Select(server =>
            ClientLinks.Of(server with { Id = user.CredentialFor(server.CredentialKind) })
        );
        return new JsonObject
        {
            ["username"] = user.Name,
            ["status"] = MarzbanValues.Status(user, nowUnixMs),
            ["expire"] = MarzbanValues.Seconds(user.ExpiresUnixMs),
            ["data_limit"] = shown.Balance.LimitBytes,
            ["data_limit_reset_strategy"] = MarzbanValues.Strategy(user),
            ["used_traffic"] = shown.Balance.UsedBytes,
            ["lifetime_used_traffic"] = shown.Balance.UsedBytes,
            ["on_hold_expire_duration"] = MarzbanValues.Seconds(user.HoldMs),
            ["note"] = user.Note.NullIfEmpty(),
            ["created_at"] = Format(shown.CreatedAt),
            ["online_at"] = Format(shown.LastSeenAt),
            ["proxies"] = Proxies(user, servers),
            ["inbounds"] = MarzbanInbound.ByProtocol(Inbounds.Where(inbound => inbound.Groups.Any(user.IsIn)), inbound => inbound.Tag),
            ["excluded_inbounds"] = MarzbanInbound.ByProtocol(Inbounds.Where(inbound => !inbound.Groups.Any(user.IsIn)), inbound =>
                inbound.Tag
            ),
            ["links"] = new JsonArray([.. links.Where(link => link.Length > 0).Select(link => (JsonNode)link)]),

            // Bots split the URL at "/sub/".
            ["subscription_url"] = site is null ? "" : $"{site}/sub/{user.SubscriptionToken}",
            ["sub_updated_at"] = Format(shown.LastFetchAt),
            ["sub_last_user_agent"] = shown.LastFetchApp,
            ["on_hold_timeout"] = null,
            ["auto_delete_in_days"] = null,
            ["next_plan"] = null,
            ["admin"] = null,
        };
    }

    private static string? Format(DateTimeOffset? time) => time?.UtcDateTime.ToString("s", CultureInfo.InvariantCulture);

    private static JsonObject Proxies(FleetUser user, ClientServer[] servers)
    {
        var proxies = new JsonObject();
        foreach (ClientServer server in servers.DistinctBy(server => server.Protocol).Where(server => server.Protocol != "hysteria"))
        {
            string protocol = server.Protocol;
            JsonObject settings = protocol switch
            {
                "vmess" => [],
                "shadowsocks" => new() { ["method"] = server.Cipher },
                _ => new() { ["flow"] = server.Flow },
            };
            settings[MarzbanValues.CredentialField(protocol)] = user.CredentialFor(protocol);
            proxies[protocol] = settings;
        }

        return proxies;
    }

    private (ClientServer[] Servers, string? Site) AccessOf(FleetUser user, UserResponse shown)
    {
        string key = $"{user.Groups} {user.LinkSettings.Text}";
        if (_byGroups.TryGetValue(key, out (ClientServer[] Servers, string? Site) access))
        {
            return access;
        }

        NodeDescription self = _services.GetRequiredService<NodeDescription>();
        string domain = _fleet.MainName(self.Domain);
        UserResponse current = _services.GetRequiredService<UserService>().WithCredentials(shown);
        access.Site = current.SubscriptionUrl is { } url ? url[..url.LastIndexOf('/')] : null;
        access.Servers =
        [
            .. ClientServer
                .In(_config, user, _configurator.AddressIn(_fleet), domain, domain, _configurator.EngineOf(self.Name, _fleet))
                .Select(server => server.HasFixedHost ? server : server with { Host = domain }),
        ];

        // A user who was removed meanwhile has no URL, which says nothing about the others.
        return current.Links is null ? access : _byGroups[key] = access;
    }
}
