using System.Globalization;
using NexaLoak.Orchestrator.Fleet;
using NexaLoak.Orchestrator.Fleet.Countries;
using NexaLoak.Orchestrator.Fleet.Provisioning;

namespace NexaLoak.Orchestrator.Features.Provisioning;

/// <summary>Holds the countries to the least and the most servers that the operator wants there: pure functions.</summary>
internal static class CountryCount
{
    /// <summary>How many servers a country has, or will soon. A lost one counts until its successor serves, so that it is not replaced twice.</summary>
    public static int Of(FleetData fleet, string country) =>
        fleet.Nodes.Values.Count(node =>
            FleetPools.IsIn(fleet, node, country) && !fleet.Server(node).IsDrained && !fleet.Machines.IsTested(node.Name)
            && !ReplacedServers.HasSuccessor(fleet, node))
        + fleet.Machines.Machines.Values.Count(machine => machine.IsComing && machine.Replaces.Length == 0 && CountryCodes.Of(machine.Region) == country);

    /// <summary>Whether a country has all the servers that it may have.</summary>
    public static bool IsFull(FleetData fleet, string country) => fleet.Pools.Pools.GetValueOrDefault(country) is { Most: > 0, IsForUsers: false } pool && Of(fleet, country) >= pool.Most;

    /// <summary>A server for each country that has too few, one after the other.</summary>
    public static IEnumerable<MachineNeed> Needs(FleetData fleet, long nowUnixMs) =>
        from pool in fleet.Pools.Pools.Values
        where pool.Least > 0 && !fleet.Machines.Machines.Values.Any(machine => machine.IsComing && CountryCodes.Of(machine.Region) == pool.Country)
        let count = Of(fleet, pool.Country)
        where count < pool.Least
        select new MachineNeed(
            MachineNeed.IdOf("country", pool.Country, (nowUnixMs / TimeSpan.MillisecondsPerMinute).ToString(CultureInfo.InvariantCulture)),
            string.Create(
                CultureInfo.InvariantCulture,
                $"because {pool.Country} has {count} servers, and its minimum is {pool.Least}")) { Country = pool.Country };
}
