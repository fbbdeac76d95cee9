using NexaLoak.Orchestrator.Fleet.Bans;

namespace NexaLoak.Orchestrator.Features.Bans;

/// <summary>Weighs networks by the users that the fleet has there.</summary>
internal static class NetworkUsers
{
    /// <summary>The part of the users who are in some of the networks. A network where nobody is counted weighs as much as the others do on average.</summary>
    public static double Share(FleetBans bans, IReadOnlyCollection<NetworkReach> some, IReadOnlyList<NetworkReach> all)
    {
        Dictionary<string, double> counted = all.ToDictionary(
            network => network.Network,
            network => (double)bans.Uses.Values.Sum(use => use.Networks.GetValueOrDefault(network.Network)?.Clients ?? 0),
            StringComparer.Ordinal);
        double average = counted.Values.Where(users => users > 0).DefaultIfEmpty(1).Average();
        return some.Sum(Weight) / all.Sum(Weight);

        double Weight(NetworkReach network) => counted[network.Network] is > 0 and var users ? users : average;
    }
}
