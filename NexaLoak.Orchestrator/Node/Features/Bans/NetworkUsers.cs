using NexaLoak.Orchestrator.Fleet.Bans;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>Weighs networks by the users that the fleet has there.</summary>
internal static class NetworkUsers
{
    /// <summary>The part of the users who are in some of the networks. A network where nobody is counted weighs as much as the others do on average.</summary>
    public static double Share(FleetBans bans, IEnumerable<string> some, IReadOnlyCollection<string> all, long nowUnixMs)
    {
        Dictionary<string, double> counted = all.ToDictionary(
            network => network,
            network => (double)bans.Uses.Values.Where(use => use.IsFresh(nowUnixMs))
                .Sum(use => use.Networks.GetValueOrDefault(network)?.Clients ?? 0),
            StringComparer.Ordinal);
        double average = counted.Values.Where(users => users > 0).DefaultIfEmpty(1).Average();
        return some.Sum(Weight) / all.Sum(Weight);

        double Weight(string network) => counted[network] is > 0 and var users ? users : average;
    }
}
