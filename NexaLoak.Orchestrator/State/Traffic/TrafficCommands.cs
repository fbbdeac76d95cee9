using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Fleet.Membership.Versions;
using NexaLoak.Orchestrator.Fleet.Users;
using NexaLoak.Orchestrator.Fleet.Vpn.Rollouts;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Traffic;

/// <summary>The command by which servers tell what has passed through them.</summary>
internal static class TrafficCommands
{
    /// <summary>Users that one report names at most, each hour for itself.</summary>
    public const int MostUsers = 5_000;

    /// <summary>Hours that one report names at most.</summary>
    public const int MostParts = 1_000;

    /// <summary>A server tells what has passed. Each report counts once.</summary>
    public static Transition Report(FleetData fleet, ReportTraffic report, CommandOrigin origin)
    {
        if (fleet.NodeByRaftId(origin.Proposer) is not { } node)
        {
            return Transition.Refused(fleet, $"No node with Raft id {origin.Proposer} is registered.");
        }

        bool isGuarded = FleetTraffic.IsGuarded(fleet);
        ServerTraffic server = fleet.Traffic.Servers.GetValueOrDefault(node.Name, ServerTraffic.None);
        if (!(isGuarded ? server.IsNew(report.Epoch, report.Number) : server.IsNext(report.Epoch, report.Number)))
        {
            return Transition.Refused(fleet, "The report was already counted, or an earlier report is missing.");
        }

        if (report.Parts.Count > MostParts || report.Parts.Sum(part => part.Users.Count) > MostUsers
            || report.Parts.Any(part => part.UsersUp.Count != part.Users.Count || part.UsersDown.Count != part.Users.Count))
        {
            return Transition.Refused(fleet, "The report has too many users or hours, or its traffic counters are incomplete.");
        }

        if (isGuarded && SeizedTraffic.IsSeized(fleet, node))
        {
            return Transition.Refused(fleet, $"{node.Name} was removed as compromised.");
        }

        // A rejected report uses up its number, or the server would repeat it and nothing after it would count.
        server = server with { Epoch = report.Epoch, Number = report.Number };
        if ((isGuarded ? TrafficBudget.Spend(node, server, report, origin.TimeUnixMs) : 0) is not { } budget)
        {
            server = server with { RejectedUnixMs = origin.TimeUnixMs };
            FleetTraffic traffic = fleet.Traffic with { Servers = fleet.Traffic.Servers.SetItem(node.Name, server) };
            return Transition.Accepted(fleet with { Traffic = traffic });
        }

        return Transition.Accepted(Count(fleet, node, server with { BudgetFromUnixMs = budget }, report, origin.TimeUnixMs));
    }

    private static FleetData Count(FleetData fleet, FleetNode node, ServerTraffic server, ReportTraffic report, long nowUnixMs)
    {
        long now = nowUnixMs / TimeSpan.MillisecondsPerHour;
        Dictionary<ulong, UserTraffic> users = [];
        Dictionary<ulong, FleetUser> named = [];
        List<long> lastSeen = [];
        bool activates = CommandKinds.IsAgreed(fleet, Command.KindOneofCase.PatchUser);
        bool isGuarded = FleetTraffic.IsGuarded(fleet);
        foreach (TrafficPart part in report.Parts)
        {
            // A clock that is ahead would push out all that the others count.
            long hour = Math.Min(part.Hour, now);
            server = server with { Up = Add(server.Up, hour, part.Up), Down = Add(server.Down, hour, part.Down) };
            ulong number = 0;
            for (int i = 0; i < part.Users.Count; i++)
            {
                number += part.Users[i];
                if (named.TryGetValue(number, out FleetUser? user) || fleet.Users.ByNumber.TryGetValue(number, out user))
                {
                    var passed = new UsageShare(node.RaftId, part.UsersUp[i], part.UsersDown[i]);
                    UserTraffic counted = users.GetValueOrDefault(number) ?? fleet.Traffic.Users.GetValueOrDefault(number, UserTraffic.None);
                    bool isUsed = activates && (passed.Up > 0 || passed.Down > 0);
                    if (user.HoldMs > 0 && FirstUse.IsEnabled(fleet))
                    {
                        ulong excess = FirstUse.Excess(counted, passed.Up + passed.Down, nowUnixMs);
                        isUsed = excess >= FirstUse.Bytes;
                        counted = counted with { OnHoldBytes = isUsed ? 0 : excess };
                    }

                    if (hour == now)
                    {
                        lastSeen.Add(counted.SeenUnixMs);
                        counted = counted with { SeenUnixMs = nowUnixMs };
                    }

                    users[number] = isGuarded
                        ? Count(counted, user, hour, passed, part.IsBeforeReset && RevisionInputs.IsEnabled(fleet), nowUnixMs)
                        : CountUnguarded(counted, user, hour, passed, nowUnixMs);
                    named[number] = !isUsed || user.HoldMs == 0 ? user
                        : Purchases.AreEnabled(fleet) ? Purchases.StartPrepaidPeriod(user, nowUnixMs)
                        : user.Activated(nowUnixMs);
                }
            }
        }

        long earlier = report.Continues && UserAdministration.IsEnabled(fleet) ? server.Users : 0;
        uint online = (uint)Math.Min(earlier + named.Count, fleet.Users.Users.Count);
        FleetTraffic traffic = fleet.Traffic with
        {
            Users = fleet.Traffic.Users.SetItems(users),
            Activity = CommandKinds.IsAgreed(fleet, Command.KindOneofCase.ReportApplied)
                ? fleet.Traffic.Activity.Add(lastSeen, nowUnixMs)
                : fleet.Traffic.Activity,
            Servers = fleet.Traffic.Servers.SetItem(node.Name, server with { Users = online, SeenUnixMs = nowUnixMs }),
        };
        return fleet with
        {
            Traffic = traffic,
            Pools = fleet.Pools.Arrived(node.Name, named.Keys),
            Users = fleet.Users.Set(named.Values.Select(user => Quota.Judge(user, traffic, nowUnixMs))),
        };

        History Add(History history, long hour, ulong count) =>
            isGuarded ? history.Record(hour, count, now, ServerTraffic.Hours) : history.Add(hour, count, ServerTraffic.Hours);
    }

    private static UserTraffic Count(UserTraffic before, FleetUser user, long hour, UsageShare passed, bool isBeforeReset, long nowUnixMs)
    {
        long today = nowUnixMs / TimeSpan.MillisecondsPerDay;
        UserTraffic counted = before with
        {
            Days = before.Days.Record(hour / TimeSpan.HoursPerDay, passed.Up + passed.Down, today, UserTraffic.MostDays),
        };

        // Traffic from before a reset does not count. A reset in the future comes from a wrong clock, and must not stop the counting.
        long endUnixMs = Math.Min(nowUnixMs, ((hour + 1) * TimeSpan.MillisecondsPerHour) - 1);
        long period = Quota.PeriodAt(user, endUnixMs);
        return isBeforeReset || (endUnixMs < user.CountedFromUnixMs && user.CountedFromUnixMs <= nowUnixMs)
            ? counted
            : counted.Add(period, isPresent: period == Quota.PeriodAt(user, nowUnixMs), passed);
    }

    private static UserTraffic CountUnguarded(UserTraffic before, FleetUser user, long hour, UsageShare passed, long nowUnixMs)
    {
        long period = Quota.PeriodAt(user, nowUnixMs);
        Usage usage = before.In(period) ?? new Usage(period, 0, 0);

        // What a server tells that was cut off for long may belong to a period that is over.
        bool isOfPeriod = (hour + 1) * TimeSpan.MillisecondsPerHour > period;
        return before with
        {
            Latest = isOfPeriod ? usage with { Up = usage.Up + passed.Up, Down = usage.Down + passed.Down } : usage,
            Days = before.Days.Add(hour / TimeSpan.HoursPerDay, passed.Up + passed.Down, UserTraffic.MostDays),
        };
    }
}
