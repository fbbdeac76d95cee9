using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Subscriptions.Quality;

/// <summary>Stores the servers' TCP statistics, and the leader's ratings.</summary>
internal static class QualityCommands
{
    public static Transition Report(FleetData fleet, ReportQuality report, CommandOrigin origin)
    {
        if (fleet.NodeByRaftId(origin.Proposer) is not { } node)
        {
            return Transition.Refused(fleet, $"No node with Raft id {origin.Proposer} is registered.");
        }

        if (report.Networks.Count > ServerQuality.MaxNetworks || !report.Networks.All(IsValid))
        {
            return Transition.Invalid(fleet, $"A report has at most {ServerQuality.MaxNetworks} networks, each with a short name.");
        }

        ServerQuality quality = fleet.QualityOf(node.Name).WithReport(report.Networks, origin.TimeUnixMs);
        return Transition.Accepted(fleet with { Quality = fleet.Quality.SetItem(node.Name, quality) });
    }

    public static Transition Rate(FleetData fleet, RateServers command)
    {
        FleetData rated = fleet;
        foreach (ServerRatings change in command.Servers)
        {
            if (!fleet.Nodes.ContainsKey(change.Node))
            {
                return Transition.NotFound(fleet, $"The fleet has no server {FleetRules.ToText(change.Node)}.");
            }

            ServerQuality quality = rated.QualityOf(change.Node).WithRatings(change);
            if (change.RefusedPercent > 100 || quality.Ratings.Count > ServerQuality.MaxRatings || !change.Ratings.All(IsValid))
            {
                return Transition.Invalid(fleet, $"{change.Node} has too many ratings, or one that is out of range.");
            }

            rated = rated with { Quality = rated.Quality.SetItem(change.Node, quality) };
        }

        return Transition.Accepted(rated);
    }

    // The size also limits unknown fields, which would be stored too.
    private static bool IsValid(NetworkQuality quality) =>
        IsNetwork(quality.Network) && quality.CalculateSize() <= 3 * FleetLimits.ObserverLength;

    private static bool IsValid(NetworkRating rating) =>
        IsNetwork(rating.Network)
        && FleetRules.IsTime(rating.FarUntilUnixMs)
        && FleetRules.IsTime(rating.SlowUntilUnixMs)
        && FleetRules.IsTime(rating.SlowSinceUnixMs);

    private static bool IsNetwork(string name) => name.Length is > 0 and <= FleetLimits.ObserverLength && FleetRules.IsText(name);
}
