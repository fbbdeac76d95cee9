using System.Text.Json;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Xray.Config;

namespace NexaLoak.Orchestrator.Compatibility.Panels;

/// <summary>PasarGuard serves a user on the inbounds of the user's enabled groups, unless the user's admin is cut off.</summary>
internal sealed class PasarGuardAccess(PanelDatabase database)
{
    /// <summary>Why a user has no inbound.</summary>
    public const string NoInbound = "no enabled group gives the user an inbound";

    private readonly Dictionary<string, (JsonElement Row, PanelInbound[] Inbounds)> _groups = [];
    private readonly Dictionary<string, PanelInbound>? _inboundsByTag = ReadCores(database);

    /// <summary>Sets a user's groups and access.</summary>
    /// <param name="user">The user.</param>
    /// <param name="row">The user's row.</param>
    /// <param name="proxies">The user's own settings for each protocol. PasarGuard generates them for all protocols.</param>
    public void Apply(PanelUser user, JsonElement row, PanelInbound[] proxies)
    {
        (JsonElement Row, PanelInbound[] Inbounds)[] all =
        [
            .. database.Rows("users_groups_association", "user_id", row.Exact("id")).Select(link => Group(link.Exact("groups_id"))),
        ];
        (JsonElement Row, PanelInbound[] Inbounds)[] enabled = Array.FindAll(all, group => group.Row.Flag("is_disabled") != true);

        // The fleet has no disabled groups, so a member would get their inbounds.
        user.SetGroups((enabled.Length > 0 ? enabled : all).Select(group => group.Row.Exact("name")));
        if (enabled.Length > 0 && enabled.Length < all.Length)
        {
            user.Notes.Add("is left out of the groups that are disabled in the panel");
        }

        PanelInbound[] supported = Array.FindAll(proxies, proxy => proxy.IsSupported);
        IEnumerable<PanelInbound> inbounds =
            !database.Has("users_groups_association") ? supported
            : !database.Has("inbounds_groups_association") ? (enabled.Length > 0 ? supported : [])
            : enabled
                .SelectMany(group => group.Inbounds)
                .SelectMany(inbound => inbound.Protocol.Length == 0 ? supported : [ForUser(inbound, proxies)]);
        PanelInbound.Grant(user, [.. inbounds], NoInbound);

        JsonElement admin = database.Row("admins", "id", row.Exact("admin_id"));
        if (
            admin.Keyword("status") is "limited" or "disabled"
            && database.Row("admin_roles", "id", admin.Exact("role_id")).Flag($"disconnect_users_when_{admin.Keyword("status")}") == true
        )
        {
            user.KeepOut($"the user's admin is {admin.Keyword("status")}");
        }
    }

    /// <summary>The engine's config in a row of <c>core_configs</c>.</summary>
    public static JsonElement ConfigOf(JsonElement core, PanelDatabase database) =>
        JsonElement.Parse(database.Cell("SELECT config FROM core_configs WHERE id = ?", core.Exact("id")));

    // Returns null if the database has no core configs, so that the protocols are unknown.
    private static Dictionary<string, PanelInbound>? ReadCores(PanelDatabase database)
    {
        Dictionary<string, PanelInbound>? inbounds = null;
        foreach (JsonElement core in database.Rows("core_configs"))
        {
            inbounds ??= [];
            JsonElement config = ConfigOf(core, database);
            if (config.Exact("interface_name") is { Length: > 0 } name)
            {
                inbounds[name] = new PanelInbound("wireguard");
            }

            string[] excluded = core.Exact("exclude_inbound_tags").Split(',', StringSplitOptions.RemoveEmptyEntries);
            IEnumerable<Inbound> all = config.List("inbounds").Select(inbound => new Inbound(inbound.ToConfig()));
            foreach (Inbound inbound in all.Where(inbound => !excluded.Contains(inbound.Tag)))
            {
                JsonObject settings = inbound.Settings;
                inbounds[inbound.Tag] = new(inbound.Protocol, settings.Keyword("flow"), settings.Keyword("method"), inbound.CanCarryVision)
                {
                    Tag = inbound.Tag,
                };
            }
        }

        return inbounds;
    }

    private PanelInbound ForUser(PanelInbound inbound, PanelInbound[] proxies)
    {
        PanelInbound? own = Array.Find(proxies, proxy => proxy.Protocol == inbound.Protocol);

        // The versions that have roles ignore the flow that earlier ones stored for a user.
        return inbound with
        {
            Flow = own?.Flow is { Length: > 0 } flow && !database.Has("admin_roles") ? flow : inbound.Flow,
            Cipher = own?.Cipher is { Length: > 0 } cipher && !inbound.Is2022 ? cipher : inbound.Cipher,
        };
    }

    private (JsonElement Row, PanelInbound[] Inbounds) Group(string id)
    {
        if (!_groups.TryGetValue(id, out (JsonElement, PanelInbound[]) group))
        {
            IEnumerable<PanelInbound?> inbounds =
                from link in database.Rows("inbounds_groups_association", "group_id", id)
                let tag = database.Row("inbounds", "id", link.Exact("inbound_id")).Exact("tag")
                select _inboundsByTag is null ? new PanelInbound("") : _inboundsByTag.GetValueOrDefault(tag);
            _groups[id] = group = (database.Row("groups", "id", id), [.. inbounds.OfType<PanelInbound>().Distinct()]);
        }

        return group;
    }
}
