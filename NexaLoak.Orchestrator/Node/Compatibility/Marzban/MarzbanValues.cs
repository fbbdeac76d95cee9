using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Compatibility.Marzban;

/// <summary>A user's settings in Marzban's terms. Some are approximations, so a request that repeats one must not change it.</summary>
internal static class MarzbanValues
{
    public static readonly string[] Statuses = ["active", "disabled", "limited", "expired", "on_hold"];

    public static string Status(FleetUser user, long nowUnixMs) =>
        UserStates.Of(user, nowUnixMs) is not "quota_exceeded" and var state ? state : "limited";

    public static long? Seconds(long ms) => ms == 0 ? null : Math.Max(1, ms / TimeSpan.MillisecondsPerSecond);

    public static string Strategy(FleetUser user) =>
        user.ResetDayOfMonth > 0
            ? "month"
            : user.ResetDays switch
            {
                0 => "no_reset",
                < 4 => "day",
                < 19 => "week",
                < 198 => "month",
                _ => "year",
            };

    public static uint ResetDays(string strategy) =>
        strategy switch
        {
            "day" => 1,
            "week" => 7,
            "month" => 30,
            "year" => 365,
            _ => 0,
        };

    public static string CredentialField(string protocol) => protocol is "vless" or "vmess" ? "id" : "password";

    /// <summary>Every caller sees all users, like a sudo admin.</summary>
    public static JsonObject Admin(string name) =>
        new()
        {
            ["username"] = name,
            ["is_sudo"] = true,
            ["telegram_id"] = null,
            ["discord_webhook"] = null,
            ["users_usage"] = null,
        };
}
