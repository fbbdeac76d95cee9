using System.Collections.Immutable;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Traffic;

/// <summary>The command by which servers tell what has passed through them.</summary>
internal static class TrafficCommands
{
    /// <summary>Users that one report names at most, each hour for itself.</summary>
    public const int MostUsers = 5_000;

    private const int MostParts = 1_000;

    /// <summary>A server tells what has passed. One report after the other counts, and each once.</summary>
    public static Transition Report(FleetData fleet, ReportTraffic report, CommandOrigin origin)
    {
        if (fleet.NodeByRaftId(origin.Proposer) is not { } node)
        {
            return Transition.Refused(fleet, $"No node with Raft id {origin.Proposer} is registered.");
        }

        ServerTraffic server = fleet.Traffic.Servers.GetValueOrDefault(node.Name, ServerTraffic.None);
        if (!server.IsNext(report.Epoch, report.Number))
        {
            return Transition.Refused(fleet, "The report has counted already, or one before it has not.");
        }

        if (report.Parts.Count > MostParts || report.Parts.Sum(part => part.Users.Count) > MostUsers
            || report.Parts.Any(part => part.UsersUp.Count != part.Users.Count || part.UsersDown.Count != part.Users.Count))
        {
            return Transition.Refused(fleet, "The report names too many users or hours, or not what each of them has sent and received.");
        }

        // A clock that is ahead would push out all that the others count.
        long now = origin.TimeUnixMs / TimeSpan.MillisecondsPerHour;
        ImmutableSortedDictionary<ulong, UserTraffic>.Builder users = fleet.Traffic.Users.ToBuilder();
        Dictionary<ulong, FleetUser> known = fleet.Users.Users.Values.ToDictionary(user => user.Number);
        var named = new HashSet<ulong>();
        bool activates = CommandKinds.IsAgreed(fleet, Command.KindOneofCase.PatchUser);
        foreach (TrafficPart part in report.Parts)
        {
            long hour = Math.Min(part.Hour, now);
            server = server with { Up = server.Up.Add(hour, part.Up, ServerTraffic.Hours), Down = server.Down.Add(hour, part.Down, ServerTraffic.Hours) };
            ulong number = 0;
            for (int i = 0; i < part.Users.Count; i++)
            {
                number += part.Users[i];
                if (known.TryGetValue(number, out FleetUser? user))
                {
                    users[number] = Count(users.GetValueOrDefault(number, UserTraffic.None), user, hour, part.UsersUp[i], part.UsersDown[i], origin.TimeUnixMs);
                    named.Add(number);
                    known[number] = activates && (part.UsersUp[i] > 0 || part.UsersDown[i] > 0) ? user.Activated(origin.TimeUnixMs) : user;
                }
            }
        }

        FleetTraffic traffic = fleet.Traffic with
        {
            Users = users.ToImmutable(),
            Servers = fleet.Traffic.Servers.SetItem(node.Name, server with { Epoch = report.Epoch, Number = report.Number, Users = (uint)named.Count, SeenUnixMs = origin.TimeUnixMs }),
        };
        KeyValuePair<string, FleetUser>[] judged =
        [
            .. named.Select(number => Quota.Judge(known[number], traffic, origin.TimeUnixMs))
                .Where(user => user != fleet.Users.Users[user.Name]).Select(user => KeyValuePair.Create(user.Name, user)),
        ];
        return Transition.Accepted(fleet with
        {
            Traffic = traffic,
            Pools = fleet.Pools.Arrived(node.Name, named),
            Users = judged.Length == 0 ? fleet.Users : fleet.Users with { Users = fleet.Users.Users.SetItems(judged) },
        });
    }

    private static UserTraffic Count(UserTraffic before, FleetUser user, long hour, ulong up, ulong down, long nowUnixMs)
    {
        long period = Quota.PeriodAt(user, nowUnixMs);
        UserTraffic counted = before.PeriodUnixMs == period ? before : before with { PeriodUnixMs = period, Up = 0, Down = 0 };

        // What a server tells that was cut off for long may belong to a period that is over.
        bool isOfPeriod = (hour + 1) * TimeSpan.MillisecondsPerHour > period;
        return counted with
        {
            SeenUnixMs = hour == nowUnixMs / TimeSpan.MillisecondsPerHour ? nowUnixMs : before.SeenUnixMs,
            Up = counted.Up + (isOfPeriod ? up : 0),
            Down = counted.Down + (isOfPeriod ? down : 0),
            Days = counted.Days.Add(hour / TimeSpan.HoursPerDay, up + down, UserTraffic.MostDays),
        };
    }
}
