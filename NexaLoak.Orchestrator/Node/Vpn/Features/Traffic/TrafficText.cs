using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Fleet.Traffic;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Features.Traffic;

/// <summary>Describes what has passed, for people and for programs: pure functions.</summary>
internal static class TrafficText
{
    private const string Gone = "servers that left";
    private const int UsersPerPart = 50;

    /// <summary>A table of the servers.</summary>
    public static string Describe(FleetData fleet, long nowUnixMs)
    {
        string[][] rows =
        [
            ["", "users now", "24 hours", "7 days", "30 days"],
            Row("all servers", Figures.Of(fleet.Traffic, nowUnixMs)),
            .. fleet.Traffic.Servers.OrderBy(server => server.Key.Length == 0).ThenBy(server => server.Key, StringComparer.Ordinal).Select(server => Row(NameOf(server.Key), Figures.Of(server.Value, nowUnixMs))),
        ];
        int[] widths = [.. Enumerable.Range(0, rows[0].Length).Select(column => rows.Max(row => row[column].Length))];
        string table = string.Join('\n', rows.Select(row => string.Join("  ", row.Select((cell, column) => column == 0 ? cell.PadRight(widths[0]) : cell.PadLeft(widths[column])))));
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{table}\nIn the past thirty days servers crashed {Times(fleet.Traffic.Crashes, nowUnixMs)} and were banned {Times(fleet.Traffic.Bans, nowUnixMs)}.");
    }

    /// <summary>All that is known: servers by the hour and users by the day, the newest first. The text comes in parts.</summary>
    public static IEnumerable<string> ToJson(FleetData fleet, long nowUnixMs) =>
        fleet.Users.Users.Values.Where(user => fleet.Traffic.Users.ContainsKey(user.Number))
            .Select(user => new JsonObject
            {
                ["name"] = user.Name,
                ["days"] = Counts(Figures.Days(fleet.Traffic.Users[user.Number].Days, nowUnixMs), TimeSpan.MillisecondsPerDay),
            }.ToJsonString())
            .Chunk(UsersPerPart)
            .Select((users, part) => (part == 0 ? "" : ",") + string.Join(',', users))
            .Prepend($"{WithoutUsers(fleet, nowUnixMs).ToJsonString()[..^1]},\"users\":[")
            .Append("]}");

    private static JsonObject WithoutUsers(FleetData fleet, long nowUnixMs) => new()
    {
        ["online"] = Figures.Of(fleet.Traffic, nowUnixMs).Online,
        ["crashes"] = Figures.Count(fleet.Traffic.Crashes, nowUnixMs),
        ["bans"] = Figures.Count(fleet.Traffic.Bans, nowUnixMs),
        ["servers"] = new JsonArray([.. fleet.Traffic.Servers.Select(server => (JsonNode)new JsonObject
        {
            ["name"] = server.Key.Length == 0 ? null : server.Key,
            ["sent"] = Counts(server.Value.AsOf(nowUnixMs).Up, TimeSpan.MillisecondsPerHour),
            ["received"] = Counts(server.Value.AsOf(nowUnixMs).Down, TimeSpan.MillisecondsPerHour),
        })]),
    };

    /// <summary>What a user has taken, and of how much; empty for a user who has taken nothing and has no limit.</summary>
    public static string DescribeUse(FleetUser user, FleetTraffic traffic, long nowUnixMs)
    {
        var balance = Balance.Of(user, traffic, nowUnixMs);
        string period = balance.ResetsUnixMs is not 0 and var reset ? $" until {Words.Moment(reset)}" : "";
        return balance.LimitBytes > 0 ? $"{ByteSize.Describe(balance.UsedBytes)} of {ByteSize.Describe(balance.LimitBytes)} used{period}"
            : balance.UsedBytes > 0 ? $"{ByteSize.Describe(balance.UsedBytes)} used"
            : "";
    }

    private static string[] Row(string name, Figures figures) =>
        [name, figures.Online.ToString(CultureInfo.InvariantCulture), ByteSize.Describe(figures.Day), ByteSize.Describe(figures.Week), ByteSize.Describe(figures.Month)];

    private static string NameOf(string server) => server.Length == 0 ? Gone : server;

    private static string Times(History history, long nowUnixMs) => Figures.Count(history, nowUnixMs) switch
    {
        0 => "never",
        1 => "once",
        var count => string.Create(CultureInfo.InvariantCulture, $"{count} times"),
    };

    private static JsonObject Counts(History history, long unitMs) => new()
    {
        ["newest"] = DateTimeOffset.FromUnixTimeMilliseconds(history.Newest * unitMs).ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture),
        ["bytes"] = new JsonArray([.. history.Counts.Select(count => (JsonNode)count)]),
    };
}
