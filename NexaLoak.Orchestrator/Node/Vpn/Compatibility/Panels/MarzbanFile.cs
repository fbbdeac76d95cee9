using System.Text.Json;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;
using NexaLoak.Orchestrator.Xray.Config;
using NexaLoak.Orchestrator.Xray.Links;

namespace NexaLoak.Orchestrator.Compatibility.Panels;

/// <summary>The users of Marzban and of its successor PasarGuard. Their databases and responses share most field names.</summary>
internal static class MarzbanFile
{
    /// <summary>What a user loses whom the panel keeps off some inbounds.</summary>
    public const string Exclusions = "the exclusion from some inbounds: use groups instead";

    private const int MaxInbounds = 1_000;
    private const string NextPlan = "the next plan";
    private const string NoInbound = "the user is excluded from all inbounds";

    /// <summary>Reads a user of <c>/api/users</c>.</summary>
    public static PanelUser ReadResponse(JsonElement row, long nowUnixMs) => PanelUser.Read(row.Exact("username"), user =>
    {
        PanelInbound[] proxies = ReadSettings(user, row, row.Field("admin"), keyId: "");
        user.Links = [.. row.List("links").Select(link => PanelLinks.WithoutUser(ShareLink.Parse(link.ToString()))).Distinct()];
        ReadReset(user, row, lastResetUnixMs: 0, nowUnixMs);
        user.SetGroups(row.List("group_names") is { Length: > 0 } names
            ? names.Select(name => name.ToString())
            : row.List("group_ids").Select(id => $"group-{id.ToString().Split('.')[0]}"));
        user.Lose(row.Field("next_plan").ValueKind == JsonValueKind.Object, NextPlan);
        if (row.Has("proxy_settings"))
        {
            bool hasGroup = row.Field("group_ids").ValueKind != JsonValueKind.Array || row.List("group_ids").Length + row.List("group_names").Length > 0;
            PanelInbound.Grant(user, Array.FindAll(proxies, proxy => hasGroup && proxy.IsSupported), PasarGuardAccess.NoInbound);
        }
        else
        {
            JsonElement tags = row.Field("inbounds");
            proxies = Array.FindAll(proxies, proxy => !tags.Has(proxy.Protocol) || tags.List(proxy.Protocol).Length > 0);
            PanelInbound.Grant(user, proxies, NoInbound);
            user.Lose(proxies.Any(proxy => row.Field("excluded_inbounds").List(proxy.Protocol).Length > 0), Exclusions);
        }

        if (user.Record.ResetDays > 0)
        {
            user.Notes.Add("resets count from the creation date, because only the database has the last reset");
        }
    });

    /// <summary>Reads the users of a database.</summary>
    public static IEnumerable<PanelUser> ReadDatabase(PanelDatabase database, PanelLinks links, string keyId, long nowUnixMs)
    {
        PasarGuardAccess? pasarGuard = database.Has("users", "proxy_settings") ? new(database) : null;
        string[] tags = [.. database.Rows("inbounds").Take(MaxInbounds).Select(inbound => inbound.Exact("tag"))];
        return database.Rows("users").Select(row => PanelUser.Read(row.Exact("username"), user =>
        {
            IEnumerable<JsonElement> Related(string table) => database.Rows(table, "user_id", row.Exact("id"));

            PanelInbound[] proxies = ReadSettings(user, row, database.Row("admins", "id", row.Exact("admin_id")), keyId);
            ReadReset(user, row, Related("user_usage_logs").Select(log => log.Time("reset_at")).DefaultIfEmpty().Max(), nowUnixMs);
            user.Lose(Related("next_plans").Any(), NextPlan);
            if (pasarGuard is null)
            {
                ReadProxies(user, database, [.. Related("proxies")], tags, links);
            }
            else
            {
                pasarGuard.Apply(user, row, proxies);
            }
        }));
    }

    // Marzban serves a user on every inbound of the user's protocols, except for excluded ones. Its database has only the inbounds' tags.
    private static void ReadProxies(PanelUser user, PanelDatabase database, JsonElement[] rows, string[] tags, PanelLinks links)
    {
        PanelInbound[] proxies =
        [
            .. rows.Select(row => AddProxy(user, row.Keyword("type") is { Length: > 0 } type ? type : "vless", row.Nested("settings")))
                .Select(proxy => proxy with { Flow = proxy.Flow ?? "" }),
        ];
        string[] excluded =
        [
            .. rows.SelectMany(row => database.Rows("exclude_inbounds_association", "proxy_id", row.Exact("id"))).Select(link => link.Exact("inbound_tag")),
        ];
        bool hasInbound = excluded.Length == 0 || tags.Length == 0 || tags.Except(excluded).Any();
        PanelInbound.Grant(user, hasInbound ? proxies : [], NoInbound);
        if (links.Inbounds.Count > 0)
        {
            user.Inbounds =
            [
                .. from proxy in user.Inbounds
                   from inbound in links.Inbounds
                   where inbound.Protocol == proxy.Protocol
                   let tag = inbound.Tag
                   where !excluded.Contains(tag) && (tags.Length == 0 || tags.Contains(tag))
                   select proxy with { Tag = tag },
            ];
        }

        user.Lose(hasInbound && excluded.Length > 0, Exclusions);
    }

    // Returns the protocols whose settings the row itself has.
    private static PanelInbound[] ReadSettings(PanelUser user, JsonElement row, JsonElement admin, string keyId)
    {
        UserRecord record = user.Record;
        string status = row.Keyword("status");
        record.IsOff = status is "" or "active" or "limited" or "expired" or "on_hold" or "disabled" ? status == "disabled" : throw row.Unreadable("status");
        long expires = row.Time("expire");
        record.HoldMs = status == "on_hold" || (record.IsOff && expires == 0) ? row.Duration("on_hold_expire_duration") : 0;
        record.ExpiresUnixMs = record.HoldMs > 0 ? 0 : expires;
        (record.QuotaBytes, record.UsedBytes) = (row.Bytes("data_limit"), row.Bytes("used_traffic"));
        (record.AddedUnixMs, user.SeenUnixMs) = (row.Time("created_at"), row.Time("online_at"));
        record.Devices = row.Amount("device_limit");
        user.SetHardwareLimit(row.Amount("hwid_limit"));
        user.SetNote(row.Exact("note"), ("admin", admin.Exact("username")));
        user.Lose(record.HoldMs > 0 && row.Time("on_hold_timeout") > 0, "the on-hold timeout: the time starts at the first connection");
        user.Lose(row.Signed("auto_delete_in_days") > 0, "the automatic deletion");

        bool isPasarGuard = row.Has("proxy_settings");
        long since = Math.Max(record.AddedUnixMs, row.Time("sub_revoked_at")) / TimeSpan.MillisecondsPerSecond;
        string sample = row.Exact("subscription_url").Split('/', '?', '#').LastOrDefault(part => SignedToken.Parse(part) is not null, "");
        record.PanelToken = new SignedSubscription(since, isPasarGuard ? $"{row.Signed("id")}" : "", keyId, sample).ToString();
        return row.Nested(isPasarGuard ? "proxy_settings" : "proxies") is { ValueKind: JsonValueKind.Object } proxies
            ? [.. proxies.EnumerateObject().Where(proxy => proxy.Value.ValueKind == JsonValueKind.Object).Select(proxy => AddProxy(user, proxy.Name.ToLowerInvariant(), proxy.Value))]
            : [];
    }

    private static PanelInbound AddProxy(PanelUser user, string protocol, JsonElement settings)
    {
        user.Credentials.Add(protocol, settings.Exact(UserSeat.KeyOf(protocol)));
        return new PanelInbound(protocol, settings.Has("flow") ? settings.Keyword("flow") : null, settings.Keyword("method"));
    }

    private static void ReadReset(PanelUser user, JsonElement row, long lastResetUnixMs, long nowUnixMs)
    {
        uint days = row.Keyword("data_limit_reset_strategy") switch
        {
            "" or "no_reset" => 0,
            "day" => 1,
            "week" => 7,
            "month" => 30,
            "year" => 365,
            _ => throw row.Unreadable("data_limit_reset_strategy"),
        };
        (user.Record.ResetDays, user.Record.CountedFromUnixMs) = (days, Math.Min(lastResetUnixMs, nowUnixMs));
        if (days > 0 && lastResetUnixMs == 0 && user.Record.AddedUnixMs > 0)
        {
            user.ResetEvery(days, user.Record.AddedUnixMs, nowUnixMs);
        }
    }
}
