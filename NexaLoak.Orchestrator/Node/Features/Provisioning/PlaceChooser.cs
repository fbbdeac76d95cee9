using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Provisioning;
using NexaLoak.Orchestrator.Providers.Clouds;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>Chooses where the next server is made: a pure function. Where a censor has blocked addresses the next one is likely to be blocked too.</summary>
internal static class PlaceChooser
{
    /// <summary>The best place; <c>null</c> when all are closed.</summary>
    /// <param name="fleet">What the fleet knows.</param>
    /// <param name="clouds">The providers, the most wanted first.</param>
    /// <param name="only">The only region that will do; <c>null</c> for any.</param>
    /// <param name="country">The only country that will do; empty for any that has not all of its servers.</param>
    /// <param name="failed">The order that failed before; <c>null</c> for none.</param>
    /// <param name="nowUnixMs">The time.</param>
    public static (ICloud Cloud, string Region)? Choose(FleetData fleet, IReadOnlyList<ICloud> clouds, string? only, string country, Machine? failed, long nowUnixMs)
    {
        var places =
            from cloud in clouds
            from region in cloud.Regions
            let there = CountryCodes.Of(region)
            where (only is null ? country.Length > 0 ? there == country : !CountryCount.IsFull(fleet, there) : region == only) && !fleet.Machines.IsClosed(cloud.Name, region, nowUnixMs)
            let place = $"{cloud.Name}/{region}"
            orderby fleet.Machines.Burned.Values.Count(burned => burned.Place == place),
                fleet.Machines.Burned.Values.Count(burned => burned.Place.StartsWith($"{cloud.Name}/", StringComparison.Ordinal)),
                failed?.Place == place
            select (cloud, region);
        return places.Select(place => ((ICloud, string)?)place).FirstOrDefault();
    }
}
