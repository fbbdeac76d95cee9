using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Users;

namespace NexaLoak.Orchestrator.Fleet.Traffic;

/// <summary>Divides traffic among the servers that carried it: pure functions.</summary>
internal static class ServerShares
{
    /// <summary>All users' traffic in this calendar month in UTC. On the 31st, its first hours are no longer known.</summary>
    public static TrafficByServer ThisMonth(FleetTraffic traffic, long nowUnixMs)
    {
        long hour = nowUnixMs / TimeSpan.MillisecondsPerHour;
        DateTimeOffset now = Timestamp.Of(nowUnixMs);
        long first = hour - Math.Min(((now.Day - 1) * TimeSpan.HoursPerDay) + now.Hour, ServerTraffic.Hours - 1);
        return Sorted(
            first * TimeSpan.MillisecondsPerHour,
            from server in traffic.Servers
            let present = server.Value.AsOf(nowUnixMs)
            select new ServerBytes(server.Key.NullIfEmpty(), present.Up.Since(first) + present.Down.Since(first))
        );
    }

    /// <summary>A user's traffic in the last quota period that had any, so that a renewal does not hide it.</summary>
    public static TrafficByServer Of(FleetUser user, FleetData fleet)
    {
        Usage usage = fleet.Traffic.Users.GetValueOrDefault(user.Number, UserTraffic.None).Latest;
        return Sorted(
            Math.Max(usage.PeriodUnixMs, user.AddedUnixMs),
            usage.Shares.Select(share => new ServerBytes(fleet.NodeByRaftId(share.Server)?.Name, share.Up + share.Down))
        );
    }

    private static TrafficByServer Sorted(long sinceUnixMs, IEnumerable<ServerBytes> shares)
    {
        ServerBytes[] servers =
        [
            .. shares
                .Where(share => share.Bytes > 0)
                .GroupBy(
                    share => share.Server,
                    (server, parts) => new ServerBytes(server, parts.Aggregate(0UL, (sum, part) => sum + part.Bytes))
                )
                .OrderByDescending(share => share.Bytes),
        ];
        return new TrafficByServer(servers.Length == 0 ? null : Timestamp.Of(sinceUnixMs), servers);
    }
}
