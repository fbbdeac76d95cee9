using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Membership.Locations;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Providers.Clouds;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>Chooses where the next server is made: a pure function. Where a censor has blocked addresses the next one is likely to be blocked too.</summary>
internal static class PlaceChooser
{
    /// <summary>The suitable places, the best first. Paused ones are included.</summary>
    /// <param name="fleet">What the fleet knows.</param>
    /// <param name="clouds">The providers, the most wanted first.</param>
    /// <param name="only">The only region that will do; <c>null</c> for any.</param>
    /// <param name="country">The only country that will do; empty for any that has not all of its servers.</param>
    /// <param name="need">What is needed. Among equal places, a replacement prefers one where it keeps its title and country.</param>
    public static IEnumerable<(ICloud Cloud, string Region)> Rank(
        FleetData fleet, IReadOnlyList<ICloud> clouds, string? only, string country, MachineNeed need)
    {
        Dictionary<string, int> burned = fleet.Machines.Burned.Values.CountBy(address => address.Place).ToDictionary();
        return from cloud in clouds
            from region in cloud.Regions
            let there = CountryCodes.Of(region)
            where only is null ? country.Length > 0 ? there == country : !CountryCount.IsFull(fleet, there) : region == only
            let place = $"{cloud.Name}/{region}"
            orderby burned.GetValueOrDefault(place),
                burned.Where(one => one.Key.StartsWith($"{cloud.Name}/", StringComparison.Ordinal)).Sum(one => one.Value),
                need.After is { IsMade: true } && need.After.Place == place,
                LocationInheritance.From(fleet, fleet.Nodes.GetValueOrDefault(need.Replaces), cloud.Name, region) == AssignedLocation.None
            select (cloud, region);
    }
}
