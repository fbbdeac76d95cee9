using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Compatibility.Marzban;

/// <summary>Translates Marzban's user object into a request for the fields that differ from the user's: pure functions.</summary>
internal static class MarzbanRequests
{
    public static UserRequest ToCreate(JsonObject body, IReadOnlyList<MarzbanInbound> inbounds, long nowUnixMs)
    {
        string name = body.String("username") ?? throw MarzbanErrors.Invalid("username", "Field required");
        return name.Trim() is "." or ".."
            ? throw MarzbanErrors.Invalid("username", "No URL could refer to this name. Use another one.")
            : ToUpdate(
                body,
                new FleetUser
                {
                    Name = name,
                    Number = 0,
                    Id = "",
                },
                inbounds,
                nowUnixMs
            );
    }

    public static UserRequest ToUpdate(JsonObject body, FleetUser user, IReadOnlyList<MarzbanInbound> inbounds, long nowUnixMs)
    {
        JsonObject plan = body.Section("next_plan");
        if (plan.Number("data_limit", long.MaxValue) > 0 || plan.Number("expire", long.MaxValue) > 0)
        {
            throw MarzbanErrors.Invalid("next_plan", "Next plans are not supported. Change expire and data_limit instead.");
        }

        string? status = body.String("status") is "" ? null : body.Choice("status", MarzbanValues.Statuses);
        string? strategy = body.Choice("data_limit_reset_strategy", "no_reset", "day", "week", "month", "year");
        bool? enabled = status is null or "limited" or "expired" ? null : status != "disabled";
        ulong? limit = (ulong?)body.Number("data_limit", long.MaxValue);
        var request = new UserRequest(user.Name)
        {
            Enabled = enabled == user.IsOff ? enabled : null,
            LimitBytes = limit == Balance.Of(user, FleetTraffic.None, nowUnixMs).LimitBytes ? null : limit,
            ResetDays = strategy is null || strategy == MarzbanValues.Strategy(user) ? null : MarzbanValues.ResetDays(strategy),
            Note = body.String("note") is { } note && note != user.Note ? note : null,
            Groups = GroupsFor(body.Section("inbounds"), user, inbounds),
        };
        return WithCredentials(WithExpiry(request, body, status, user, nowUnixMs), body.Section("proxies"), user);
    }

    private static UserRequest WithExpiry(UserRequest request, JsonObject body, string? status, FleetUser user, long nowUnixMs)
    {
        long? expire = body.Number("expire", DateTimeOffset.MaxValue.ToUnixTimeSeconds());
        long? hold = body.Number("on_hold_expire_duration", UserCommands.LongestHoldMs / TimeSpan.MillisecondsPerSecond);
        long? held = MarzbanValues.Seconds(user.HoldMs);
        hold = hold > 0 ? hold : held;
        if (status == "on_hold" && (hold is null || expire > 0))
        {
            string reason = hold is null ? "without a valid on_hold_expire_duration" : "with specified expire";
            throw MarzbanErrors.Invalid("status", $"Value error, User cannot be on hold {reason}.");
        }

        return expire switch
        {
            > 0 when expire == MarzbanValues.Seconds(user.ExpiresUnixMs) => request,
            > 0 => request with { ExpiresAt = DateTimeOffset.FromUnixTimeSeconds(expire.Value) },
            _ when status == "active" && held is not null && !user.IsOff => request with
            {
                ExpiresAt = Timestamp.Of(nowUnixMs).AddSeconds(hold!.Value),
            },
            _ when status == "on_hold" || held is not null => request with { HoldSeconds = hold == held ? null : hold },
            0 when user.ExpiresUnixMs != 0 => request with { NullFields = [nameof(request.ExpiresAt)] },
            _ => request,
        };
    }

    private static UserRequest WithCredentials(UserRequest request, JsonObject proxies, FleetUser user)
    {
        string? uuid = Changed("vless");
        user = user with { Id = uuid ?? user.Id };
        return request with
        {
            Uuid = uuid,
            VmessId = Changed("vmess"),
            TrojanPassword = Changed("trojan"),
            ShadowsocksPassword = Changed("shadowsocks"),
        };

        string? Changed(string protocol) =>
            proxies.Section(protocol).String(MarzbanValues.CredentialField(protocol)) is { Length: > 0 } given
            && given != user.CredentialFor(protocol)
                ? given
                : null;
    }

    // Naming an inbound that is reserved for a group adds the user to that group, and takes the user out of one that it refuses.
    private static string[]? GroupsFor(JsonObject wanted, FleetUser user, IReadOnlyList<MarzbanInbound> inbounds)
    {
        string[] missing =
        [
            .. from inbound in inbounds
            where
                !inbound.Groups.Any(user.IsIn)
                && wanted[inbound.Protocol] is JsonArray tags
                && tags.Any(tag => tag?.ToString() == inbound.Tag)
            select inbound.Groups[0],
        ];
        IEnumerable<string> kept = user
            .Groups.Split(',', StringSplitOptions.RemoveEmptyEntries)
            .Where(group => !missing.Contains($"{FleetUser.Outside}{group}"));
        return missing.Length == 0 ? null : [.. kept, .. missing.Where(group => !group.StartsWith(FleetUser.Outside))];
    }
}
