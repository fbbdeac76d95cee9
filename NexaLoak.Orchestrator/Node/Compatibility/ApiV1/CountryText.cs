using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Features.Countries;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Containment;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Compatibility.ApiV1;

/// <summary>The v1 text for countries.</summary>
internal static class CountryText
{
    private const string None = "–";

    /// <summary>A line for each country, and one for the whole fleet.</summary>
    public static string Table(IEnumerable<CountryResponse> countries, FleetData fleet)
    {
        string[][] rows =
        [
            ["country", "name", "serving", "wanted", "users", "strategy", "next"],
            .. countries.Select(Row),
        ];
        return TextTable.Of(rows) + ServersWithoutCountry(fleet);
    }

    /// <summary>The result of a change.</summary>
    public static string Describe(CountryResponse country, FleetData fleet)
    {
        if (country.Country == CountryMapping.All)
        {
            return $"Servers are ranked by {country.Strategy}, unless a country sets its own strategy.";
        }

        string missing =
            country.MinServers > country.Servers.Count && fleet.Machines.Limits is null
                ? " No server can be provisioned until you configure a provider: 'nexaloak clouds set FILE'."
                : "";
        string whom = country.ForUsers ? $", which users in {country.Country} can reach" : "";
        string[] shown = [.. country.Servers.Intersect(Disclosure.ToAnyone(fleet).Nodes.Keys)];
        string hidden =
            shown.Length < country.Servers.Count
                ? $" Leak containment keeps {Words.List([.. country.Servers.Except(shown)])} out of DNS."
                : "";
        return country.Servers.Count > 0
            ? $"{country.Name} publishes {(shown.Length > 0 ? Words.List(shown) + whom : "no server")}.{hidden}{missing}"
            : $"{country.Name} publishes the servers in {country.Country} as soon as there are "
                + $"some.{missing}{ServersWithoutCountry(fleet)}";
    }

    /// <summary>The result of a removal.</summary>
    public static string Removed(CountryResponse country) =>
        country.Name is null
            ? "Servers are ranked by the default strategy."
            : $"The DNS records of {country.Name} will be deleted. The servers stay in the fleet.";

    private static string ServersWithoutCountry(FleetData fleet)
    {
        string[] names = [.. fleet.Nodes.Values.Where(node => CountryCodes.Of(node.Profile.Country).Length == 0).Select(node => node.Name)];
        return names.Length == 0
            ? ""
            : $"\nNo country is set for {Words.List(names)}: "
                + "set 'country' to a two-letter code in each server's configuration, and restart its node.";
    }

    private static string[] Row(CountryResponse country) =>
        [
            country.ForUsers ? $"users in {country.Country}" : country.Country,
            country.Name ?? None,
            $"{country.ServingServers} of {country.Servers.Count}",
            (country.MinServers, country.MaxServers) switch
            {
                (0, null) => None,
                (var min, null) => $"{min} or more",
                var (min, max) => $"{min} to {max}",
            },
            $"{country.OnlineUsers}",
            country.Strategy,
            country.NextServer ?? None,
        ];
}
