using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Features.Countries;

/// <summary>Converts countries to responses.</summary>
internal static class CountryMapping
{
    /// <summary>Stands for the whole fleet, which has an empty code in the state.</summary>
    public const string All = "all";

    /// <summary>Every country with a DNS name or a server, and then the whole fleet.</summary>
    public static IEnumerable<CountryResponse> ListAll(FleetData fleet, long nowUnixMs) =>
        fleet
            .Pools.Pools.Keys.Union(fleet.Nodes.Values.Select(node => CountryCodes.Of(node.Profile.Country)))
            .Where(country => country.Length > 0)
            .Order(StringComparer.Ordinal)
            .Append("")
            .Select(country => ToResponse(fleet, country, nowUnixMs));

    /// <summary>One country.</summary>
    public static CountryResponse ToResponse(FleetData fleet, string country, long nowUnixMs)
    {
        Pool pool = fleet.Pools.Pools.GetValueOrDefault(country) ?? new Pool(country, "", 0, 0, Strategy.Unspecified);
        FleetNode[] servers = [.. FleetPools.ServersOf(fleet, pool)];
        return new CountryResponse(
            country.NullIfEmpty() ?? All,
            pool.Name.NullIfEmpty(),
            [.. servers.Select(node => node.Name)],
            servers.Count(node => fleet.Server(node).Serves),
            pool.Least,
            pool.Most == 0 ? null : pool.Most,
            pool.IsForUsers,
            servers.Sum(node => Chooser.Users(fleet, node.Name, nowUnixMs)),
            StrategyWords.Of(fleet.Pools.StrategyOf(country)),
            Chooser.Next(fleet, country, nowUnixMs)?.Name
        );
    }
}
