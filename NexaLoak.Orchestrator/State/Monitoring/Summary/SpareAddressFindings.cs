using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Findings about spare addresses. They name no unused address, because the status and alerts have many readers.</summary>
internal static class SpareAddressFindings
{
    /// <summary>The moves that are due, and the spare addresses that fail their test.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, long nowUnixMs) =>
        [
            .. fleet
                .Nodes.Values.Select(node => SpareAddressPlanner.For(fleet, node, nowUnixMs))
                .OfType<SpareAddress>()
                .Select(spare => Moving(fleet, spare).At(nowUnixMs)),
            .. fleet
                .Bans.Spares.Values.Where(spare => spare.State == SpareState.Unreachable && !fleet.Server(fleet.Nodes[spare.Server]).IsLost)
                .DistinctBy(spare => spare.Server)
                .Select(Unreachable),
        ];

    /// <summary>A move can end a ban before its alert is sent, and the operator has to know that a spare is used up.</summary>
    public static IEnumerable<Alarm> RecentMoves(FleetData fleet, long nowUnixMs) =>
        from spare in fleet.Bans.Spares.Values
        where spare.State == SpareState.InUse && nowUnixMs - spare.SinceUnixMs < TimeSpan.MillisecondsPerHour
        let left = fleet.Bans.SparesOf(spare.Server).Count(other => other.State != SpareState.Unreachable)
        select new Alarm(
            $"spare/{spare.Server}/{spare.SinceUnixMs}",
            spare.Server,
            $"{spare.Server} has moved to a spare address in the last hour, and has {left} left."
        );

    private static Wait Moving(FleetData fleet, SpareAddress spare) =>
        new(
            Message.Of("address_blocked", $"The address of {spare.Server:server} is blocked"),
            SpareAddressPlanner.DueSince(fleet, spare),
            Message.Of("moves_to_spare", $"The fleet moves {spare.Server:server} to a spare address."),
            SpareAddressPlanner.LimitMs,
            Repair(spare.Server)
        );

    private static Verdict Unreachable(SpareAddress spare) =>
        new(
            VerdictLevel.NeedsYou,
            Message.Of("spare_unreachable", $"A spare address does not reach {spare.Server:server}"),
            spare.SinceUnixMs,
            Message.Of("spare_unused", $"The fleet keeps testing it, and does not use it meanwhile."),
            Repair(spare.Server)
        );

    private static Message Repair(string server) =>
        Message.Of(
            "repair_spare",
            $"Find the address with {Advised.ListSpares(server):list}. Add it to the network configuration of {server:server}, and open "
                + $"the same ports as for its current address. Or run {Advised.RemoveSpare(server):remove}."
        );
}
