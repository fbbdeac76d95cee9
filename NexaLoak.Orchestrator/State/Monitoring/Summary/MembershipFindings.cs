using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds what is the matter with who votes, who joins and who leaves.</summary>
internal static class MembershipFindings
{
    /// <summary>What there is to say.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, NodeView view) =>
        fleet.Membership.Voters.IsEmpty ? [] :
        [
            .. ProviderFindings.Of(fleet, view), .. Promotions(fleet), .. Contests(fleet), .. SeizureFindings.Of(fleet, view),
            .. Leaving(fleet), .. Unconfirmed(fleet), .. SpareFindings.Of(fleet, view),
        ];

    private static IEnumerable<Verdict> Promotions(FleetData fleet)
    {
        FleetNode[] summoned = [.. fleet.Nodes.Values.Where(node => node is { SummonedUnixMs: not 0, Health: not NodeHealth.Crashed })];
        if (summoned.Length > 0)
        {
            yield return new Verdict(
                VerdictLevel.Handled, $"{Names(summoned)} {(summoned.Length == 1 ? "is" : "are")} being promoted to voter",
                summoned.Min(node => node.SummonedUnixMs), "", Findings.NothingToDo);
        }
    }

    private static IEnumerable<Verdict> Unconfirmed(FleetData fleet) => fleet.Membership.Unconfirmed.IsEmpty ? [] :
    [
        new Verdict(
            VerdictLevel.NeedsYou,
            $"The fleet was restored, and {Words.List([.. fleet.Membership.Unconfirmed])} "
                + $"{(fleet.Membership.Unconfirmed.Count == 1 ? "waits" : "wait")} for your confirmation",
            0,
            "They keep running, but receive no updates.",
            "Remove those that you no longer control with 'nexaloak remove NAME --seized', then run 'nexaloak confirm'."),
    ];

    private static IEnumerable<Verdict> Contests(FleetData fleet) =>
        from offer in fleet.Membership.Offers.Values
        where offer.ContestedFrom.Length > 0 && fleet.Nodes.ContainsKey(offer.Node)
        select new Verdict(
            VerdictLevel.NeedsYou,
            $"A client at {offer.ContestedFrom} tried to reuse the join token of {offer.Node}",
            offer.ContestedUnixMs,
            $"The token was already used from {offer.UsedFrom}, and is no longer valid.",
            $"If the server at {offer.UsedFrom} is not yours, run 'nexaloak remove {offer.Node} --seized'.");

    private static IEnumerable<Verdict> Leaving(FleetData fleet)
    {
        FleetNode[] leaving = [.. fleet.Nodes.Values.Where(node => node.RemovalDueUnixMs != 0)];
        return leaving.Length == 0 ? [] :
        [
            new Verdict(
                VerdictLevel.Handled,
                $"{Names(leaving)} {(leaving.Length == 1 ? "is" : "are")} leaving the fleet",
                leaving.Min(node => node.DrainedUnixMs),
                "Connected users have time to move to other servers.",
                Findings.NothingToDo),
        ];
    }

    private static string Names(IEnumerable<FleetNode> nodes) => Words.List([.. nodes.Select(node => node.Name)]);
}
