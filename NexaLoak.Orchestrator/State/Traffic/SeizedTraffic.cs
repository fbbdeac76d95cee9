using NexaLoak.Orchestrator.Fleet.Membership.Nodes;

namespace NexaLoak.Orchestrator.Fleet.Traffic;

/// <summary>Takes back the traffic reports of a server that is removed as compromised.</summary>
internal static class SeizedTraffic
{
    /// <summary>Whether the server is such a one. An earlier server of the same name does not count.</summary>
    public static bool IsSeized(FleetData fleet, FleetNode node) =>
        fleet.Server(node).IsLeaving && fleet.Membership.Seizures.GetValueOrDefault(node.Name)?.TimeUnixMs >= node.RegisteredUnixMs;

    /// <summary>Removes the server's history and its share of each user's usage, and lets in the users who have quota again.</summary>
    public static FleetData Undo(FleetData fleet, FleetNode node, long nowUnixMs)
    {
        if (!FleetTraffic.IsGuarded(fleet))
        {
            return fleet;
        }

        PagedMap<ulong, UserTraffic>.Editor users = fleet.Traffic.Users.Edit();
        foreach ((ulong number, UserTraffic user) in fleet.Traffic.Users)
        {
            users.Set(number, user.Without(node.RaftId));
        }

        FleetTraffic traffic = fleet.Traffic with { Users = users.Commit(), Servers = fleet.Traffic.Servers.Remove(node.Name) };
        return Quota.Review(fleet with { Traffic = traffic }, nowUnixMs);
    }
}
