using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Features.Traffic;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Features.Users;

/// <summary>Describes a user, for people and for programs: pure functions.</summary>
internal static class UserText
{
    /// <summary>The user on one line.</summary>
    public static string Describe(FleetUser user, FleetData fleet, long nowUnixMs)
    {
        var parts = new List<string> { StateOf(user, nowUnixMs) };
        if (user.ExpiresUnixMs != 0)
        {
            parts.Add($"{(user.IsExpired(nowUnixMs) ? "since" : "until")} {Words.Moment(user.ExpiresUnixMs)}");
        }
        else if (user.HoldMs != 0)
        {
            parts.Add(string.Create(CultureInfo.InvariantCulture, $"for {TimeSpan.FromMilliseconds(user.HoldMs).TotalDays:0.#} days from the first connection on"));
        }

        if (user.Groups.Length > 0)
        {
            parts.Add($"in {Words.List(user.Groups.Split(','))}");
        }

        if (TrafficText.DescribeUse(user, fleet.Traffic, nowUnixMs) is { Length: > 0 } use)
        {
            parts.Add(use);
        }

        if (user.Devices > 0)
        {
            parts.Add(string.Create(CultureInfo.InvariantCulture, $"{CountDevices(user, fleet.Devices)} of {user.Devices} devices connected"));
        }

        return $"{user.Name}: {string.Join(", ", parts)}{(user.Note.Length == 0 ? "" : $" ({user.Note})")}";
    }

    /// <summary>The same for programs.</summary>
    public static JsonNode ToJson(FleetUser user, FleetData fleet, long nowUnixMs) => new JsonObject
    {
        ["name"] = user.Name,
        ["id"] = user.Id,
        ["state"] = StateOf(user, nowUnixMs),
        ["added"] = Words.Moment(user.AddedUnixMs),
        ["expires"] = user.ExpiresUnixMs == 0 ? null : Words.Moment(user.ExpiresUnixMs),
        ["holdSeconds"] = user.HoldMs == 0 ? null : user.HoldMs / 1_000,
        ["groups"] = new JsonArray([.. user.Groups.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(group => (JsonNode)group)]),
        ["mostDevices"] = user.Devices == 0 ? null : user.Devices,
        ["devices"] = user.Devices == 0 ? null : CountDevices(user, fleet.Devices),
        ["sentBytes"] = Quota.Used(user, fleet.Traffic, nowUnixMs).Up,
        ["receivedBytes"] = Quota.Used(user, fleet.Traffic, nowUnixMs).Down,
        ["quotaBytes"] = user.QuotaBytes == 0 ? null : user.QuotaBytes,
        ["resetDays"] = user.ResetDays == 0 ? null : user.ResetDays,
        ["seen"] = fleet.Traffic.Users.GetValueOrDefault(user.Number) is { SeenUnixMs: > 0 and var seen } ? Words.Moment(seen) : null,
        ["note"] = user.Note,
    };

    private static int CountDevices(FleetUser user, FleetDevices devices) => devices.Devices.Keys.Count(device => device.User == user.Number) - devices.Refused.Count(device => device.User == user.Number);

    private static string StateOf(FleetUser user, long nowUnixMs) => user.IsOff ? "off" : user.IsExpired(nowUnixMs) ? "expired" : user.IsUsedUp(nowUnixMs) ? "used up" : user.HoldMs != 0 ? "on hold" : "on";
}
