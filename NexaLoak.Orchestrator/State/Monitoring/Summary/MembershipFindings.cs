using NexaLoak.Orchestrator.Fleet.Membership;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds what is the matter with who votes, who joins and who leaves.</summary>
internal static class MembershipFindings
{
    // Longer than the leader tries to change the voters, and than a removal waits for such an attempt.
    private const long ChangeMs = 10 * TimeSpan.MillisecondsPerMinute;

    /// <summary>What there is to say.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, NodeView view) =>
        fleet.Membership.Voters.IsEmpty ? [] :
        [
            .. ProviderFindings.Of(fleet, view), .. Promotions(fleet, view), .. Contests(fleet), .. SeizureFindings.Of(fleet, view),
            .. PausedRemovals(fleet), .. Leaving(fleet, view), .. Unconfirmed(fleet), .. SpareFindings.Of(fleet, view),
        ];

    private static IEnumerable<Verdict> Promotions(FleetData fleet, NodeView view)
    {
        FleetNode[] summoned = [.. fleet.Nodes.Values.Where(node => node.SummonedUnixMs != 0 && !fleet.Server(node).HasCrashed)];
        if (summoned.Length > 0)
        {
            yield return new Wait(
                Message.Of("being_promoted", $"{Names(summoned):servers} {(summoned.Length == 1 ? "is" : "are")} being promoted to voter"),
                summoned.Min(node => node.SummonedUnixMs), "", ChangeMs,
                Message.Of("check_raft_port", $"Run 'nexaloak doctor' on {Names(summoned):servers}, and open the Raft port to the voters."))
                .At(view.NowUnixMs);
        }
    }

    private static IEnumerable<Verdict> Unconfirmed(FleetData fleet) => fleet.Membership.Unconfirmed.IsEmpty ? [] :
    [
        new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("awaiting_confirmation", $"The fleet was restored, and {Message.List([.. fleet.Membership.Unconfirmed]):servers} "
                + $"{(fleet.Membership.Unconfirmed.Count == 1 ? "waits" : "wait")} for your confirmation"),
            0,
            Message.Of("no_updates", $"They keep running, but receive no updates."),
            Message.Of("remove_or_confirm",
                $"Remove those that you no longer control with {Advised.RemoveSeized():remove}, then run "
                    + $"{Advised.ConfirmServers():confirm}.")).As(FindingKind.Unconfirmed, fleet.Membership.Unconfirmed),
    ];

    private static IEnumerable<Verdict> Contests(FleetData fleet) =>
        from offer in fleet.Membership.Offers.Values
        where offer.ContestedFrom.Length > 0 && fleet.Nodes.ContainsKey(offer.Node)
        select new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("join_token_reused",
                $"A client at {offer.ContestedFrom:address} tried to reuse the join token of {offer.Node:server}"),
            offer.ContestedUnixMs,
            Message.Of("join_token_spent", $"The token was already used from {offer.UsedFrom:address}, and is no longer valid."),
            Message.Of("remove_if_foreign",
                $"If the server at {offer.UsedFrom:address} is not yours, run {Advised.RemoveSeized(offer.Node):remove}."));

    private static IEnumerable<Verdict> PausedRemovals(FleetData fleet) =>
        from node in fleet.Nodes.Values
        where Removals.IsPaused(fleet, node)
        select new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("removal_paused", $"The removal of {node.Name:server} is paused"),
            0,
            Message.Of("removal_continues", $"The removal continues when another server can take the users."),
            Message.Of("cancel_removal", $"To cancel the removal, run {Advised.Undrain(node.Name):undrain}."));

    private static IEnumerable<Verdict> Leaving(FleetData fleet, NodeView view)
    {
        FleetNode[] leaving = [.. fleet.Nodes.Values.Where(node => fleet.Server(node).IsLeaving && !Removals.IsPaused(fleet, node))];
        return leaving.MinBy(node => fleet.Server(node).LeavesAt) is not { } first ? [] :
        [
            new Wait(
                Message.Of("servers_leaving", $"{Names(leaving):servers} {(leaving.Length == 1 ? "is" : "are")} leaving the fleet"),
                fleet.Server(first).DrainedSince ?? 0,
                Message.Of("users_move", $"Connected users have time to move to other servers."),
                (fleet.Server(first).LeavesAt - fleet.Server(first).DrainedSince ?? 0) + ChangeMs,
                fleet.Membership.Votes(first)
                    ? Message.Of("free_vote", $"{first.Name:server} keeps its vote until the fleet has a majority without it. "
                        + $"Start the voters that are down, or add one with 'nexaloak servers admit'.")
                    : Wait.SeeLog(view.Leader ?? view.Name)).At(view.NowUnixMs),
        ];
    }

    private static Message Names(IEnumerable<FleetNode> nodes) => Message.List([.. nodes.Select(node => node.Name)]);
}
