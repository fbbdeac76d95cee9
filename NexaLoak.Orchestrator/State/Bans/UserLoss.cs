using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Vpn.Paths;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Bans;

/// <summary>A working server has suddenly lost its users. That is all that a server sees of a censor who drops its packets.</summary>
/// <param name="Node">The server.</param>
/// <param name="Before">Its active users before.</param>
/// <param name="After">Its active users now.</param>
/// <param name="SinceUnixMs">When their number began to fall.</param>
internal sealed record UserLoss(FleetNode Node, uint Before, uint After, long SinceUnixMs)
{
    // A user counts for two minutes after the last request, and a server reports twice a minute.
    private const long SuddenMs = 4 * TimeSpan.MillisecondsPerMinute;
    private const int KeptCounts = 8;
    private const long LastsMs = TimeSpan.MillisecondsPerDay;

    // The squared difference of two counts, in units of its variance. 5 to 0, 8 to 1 and 20 to 8 just reach it.
    private const int MinChiSquare = 5;

    /// <summary>Whether so many are gone that chance is an unlikely cause.</summary>
    public bool IsSignificant => IsBeyondChance(Before, After);

    /// <summary>The server's current loss; <c>null</c> for none, and if a ban, an outage or a drain explains it.</summary>
    public static UserLoss? Of(FleetData fleet, FleetNode node, long nowUnixMs) =>
        fleet.PathsOf(node.Name) is { Loss: { } loss } paths
        && IsWithin(loss, LastsMs, nowUnixMs)
        && fleet.Server(node).Serves
        && fleet.Bans.Of(node) is null
        && !fleet.Incidents.Any(one => one.Node == node.Name && one.TimeUnixMs > loss.UntilUnixMs - SuddenMs && MovesUsers(one.Kind))
            ? new UserLoss(node, loss.Users, paths.Users, loss.UntilUnixMs)
            : null;

    /// <summary>Compares a server's new count with its last ones. A command handler calls it.</summary>
    public static ServerPaths Track(ServerPaths paths, uint users, long nowUnixMs)
    {
        ImmutableArray<UserCount> recent =
        [
            new UserCount { Users = paths.Users, UntilUnixMs = nowUnixMs },
            .. paths.RecentUsers.Where(count => IsWithin(count, SuddenMs, nowUnixMs)).Take(KeptCounts - 1),
        ];
        UserCount?[] earlier = [paths.Loss, recent.MaxBy(count => count.Users)];
        return paths with { RecentUsers = recent, Loss = Array.Find(earlier, IsLost) };

        bool IsLost(UserCount? count) =>
            count?.Users > users && IsWithin(count, LastsMs, nowUnixMs) && (users == 0 || IsBeyondChance(count.Users, users));
    }

    private static bool IsWithin(UserCount count, long ms, long nowUnixMs) => Math.Abs(nowUnixMs - count.UntilUnixMs) <= ms;

    private static bool IsBeyondChance(long before, long after) =>
        2 * after <= before && (before - after) * (before - after) >= MinChiSquare * (before + after);

    private static bool MovesUsers(IncidentKind kind) =>
        kind
            is IncidentKind.Unassigned
                or IncidentKind.Recovered
                or IncidentKind.ServiceRestored
                or IncidentKind.Undrained
                or IncidentKind.Unbanned;
}
