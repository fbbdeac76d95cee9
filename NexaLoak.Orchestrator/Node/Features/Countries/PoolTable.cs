using System.Globalization;
using System.Text.Json.Nodes;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Health;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Countries;

/// <summary>Describes the countries that the servers stand in, for people and for programs: pure functions.</summary>
internal static class PoolTable
{
    /// <summary>A line for each country, and one for the fleet as a whole.</summary>
    public static string Of(FleetData fleet, long nowUnixMs)
    {
        string[][] rows = [["country", "name", "serving", "wanted", "users", "strategy", "next"], .. Countries(fleet).Select(country => Row(fleet, country, nowUnixMs))];
        int[] widths = [.. Enumerable.Range(0, rows[0].Length).Select(column => rows.Max(row => row[column].Length))];
        return string.Join('\n', rows.Select(row => string.Join("  ", row.Select((cell, column) => cell.PadRight(widths[column]))).TrimEnd())) + Placeless(fleet);
    }

    /// <summary>The same for programs.</summary>
    public static JsonNode ToJson(FleetData fleet, long nowUnixMs) => new JsonArray([.. Countries(fleet).Select(country => (JsonNode)new JsonObject
    {
        ["country"] = country.Length == 0 ? null : country,
        ["name"] = fleet.Pools.Pools.GetValueOrDefault(country)?.Name is { Length: > 0 } name ? name : null,
        ["servers"] = new JsonArray([.. In(fleet, country).Select(node => (JsonNode)node.Name)]),
        ["serving"] = In(fleet, country).Count(node => NodeConditions.Serves(fleet, node)),
        ["least"] = fleet.Pools.Pools.GetValueOrDefault(country)?.Least ?? 0,
        ["most"] = fleet.Pools.Pools.GetValueOrDefault(country)?.Most ?? 0,
        ["for_users"] = fleet.Pools.Pools.GetValueOrDefault(country)?.IsForUsers ?? false,
        ["users"] = In(fleet, country).Sum(node => Chooser.Users(fleet, node.Name, nowUnixMs)),
        ["strategy"] = StrategyWords.Of(fleet.Pools.StrategyOf(country)),
        ["next"] = Chooser.Next(fleet, country, nowUnixMs)?.Name,
    })]);

    /// <summary>Names the servers whose country nobody knows; empty when there are none.</summary>
    public static string Placeless(FleetData fleet)
    {
        string[] names = [.. fleet.Nodes.Values.Where(node => Fleet.Countries.CountryCodes.Of(node.Profile.Country).Length == 0).Select(node => node.Name)];
        return names.Length == 0 ? "" : $"\nNobody knows where {Words.List(names)} {(names.Length == 1 ? "stands" : "stand")}: set 'country' to two letters there, and start the server's node again.";
    }

    private static string[] Row(FleetData fleet, string country, long nowUnixMs)
    {
        Pool? pool = fleet.Pools.Pools.GetValueOrDefault(country);
        FleetNode[] servers = [.. In(fleet, country)];
        return
        [
            country.Length == 0 ? PoolDesk.All : pool is { IsForUsers: true } ? $"users in {country}" : country,
            pool?.Name is { Length: > 0 } name ? name : "–",
            string.Create(CultureInfo.InvariantCulture, $"{servers.Count(node => NodeConditions.Serves(fleet, node))} of {servers.Length}"),
            (pool?.Least ?? 0, pool?.Most ?? 0) switch
            {
                (0, 0) => "–",
                (var least, 0) => string.Create(CultureInfo.InvariantCulture, $"{least} or more"),
                var (least, most) => string.Create(CultureInfo.InvariantCulture, $"{least} to {most}"),
            },
            servers.Sum(node => Chooser.Users(fleet, node.Name, nowUnixMs)).ToString(CultureInfo.InvariantCulture),
            StrategyWords.Of(fleet.Pools.StrategyOf(country)),
            Chooser.Next(fleet, country, nowUnixMs)?.Name ?? "–",
        ];
    }

    private static IEnumerable<string> Countries(FleetData fleet) =>
        fleet.Pools.Pools.Keys.Concat(fleet.Nodes.Values.Select(node => Fleet.Countries.CountryCodes.Of(node.Profile.Country))).Where(country => country.Length > 0).Distinct().Order(StringComparer.Ordinal).Append("");

    private static IEnumerable<FleetNode> In(FleetData fleet, string country) =>
        FleetPools.ServersOf(fleet, fleet.Pools.Pools.GetValueOrDefault(country) ?? new Pool(country, "", 0, 0, Strategy.Unspecified));
}
