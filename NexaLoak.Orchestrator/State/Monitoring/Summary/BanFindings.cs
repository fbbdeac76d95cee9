using System.Collections.Immutable;
using NexaLoak.Orchestrator.Contracts;
using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Membership.Nodes;
using NexaLoak.Orchestrator.Protos;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds what there is to say about servers that a censor keeps from their users.</summary>
internal static class BanFindings
{
    /// <summary>One finding for each remedy, one for bans that are held back, and one for networks that reach nothing.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, long nowUnixMs)
    {
        var bans = fleet.Nodes.Values.Select(node => (Node: node, Ban: fleet.Bans.Of(node))).Where(one => one.Ban is not null).Select(one => (one.Node, Ban: one.Ban!)).ToList();
        return
        [
            .. bans.Where(one => one.Ban.State == BanState.Standing).GroupBy(one => NextRemedy(fleet, one.Node, one.Ban, nowUnixMs)).Select(group => Banned(fleet, group.Key, [.. group])),
            .. bans.Where(one => one.Ban.State == BanState.Held).Select(one => Held(one.Node, one.Ban)),
            .. Blind(fleet),
        ];
    }

    // Whoever gets another address or a successor by itself needs nobody.
    private static Remedy? NextRemedy(FleetData fleet, FleetNode node, Ban ban, long nowUnixMs)
    {
        ImmutableArray<Remedy> remedies = RemedyLadder.For(fleet, node, ban.Class);
        ImmutableArray<Remedy> unattended = RemedyLadder.Unattended(fleet, node, nowUnixMs);
        return remedies.Any(remedy => remedy is Remedy.OtherAddress or Remedy.OtherServer or Remedy.Relay && unattended.Contains(remedy)) ? null : remedies.Except(unattended).FirstOrDefault(Remedy.Hold);
    }

    private static Verdict Banned(FleetData fleet, Remedy? next, List<(FleetNode Node, Ban Ban)> servers)
    {
        string names = Words.List([.. servers.Select(server => server.Node.Name)]);
        bool isOne = servers.Count == 1;
        string[] relayed = [.. servers.Where(server => fleet.Relays.OpenTo(server.Node).Any()).Select(server => server.Node.Name)];
        string meanwhile = next is not null ? "" : relayed.Length > 0 ? $" Users reach {Words.List(relayed)} through relays."
            : " Meanwhile the fleet looks for a relay, another address or a replacement server.";
        string where = Words.List([.. servers.SelectMany(server => server.Ban.Networks).Distinct().Order(StringComparer.Ordinal)]);
        return new Verdict(
            next is null ? VerdictLevel.Handled : VerdictLevel.NeedsYou,
            $"{names} {(isOne ? "is" : "are")} banned: {Ban.Word(servers[0].Ban.Class)}{(where.Length > 0 ? $" from {where}" : "")}",
            servers.Min(server => server.Ban.SinceUnixMs),
            $"{names} {(isOne ? "is" : "are")} removed from DNS until {(isOne ? "it is" : "they are")} reachable again, "
                + $"or you clear the ban.{meanwhile}",
            next is { } remedy ? RemedyLadder.Advice(remedy, names) : Findings.NothingToDo);
    }

    private static Verdict Held(FleetNode node, Ban ban) => new(
        VerdictLevel.NeedsYou,
        $"{node.Name} looks banned: {ban.Describe()}",
        ban.SinceUnixMs,
        $"{node.Name} stays in DNS: {ban.HeldBecause}",
        $"Test {node.Name} from inside the country. Then run 'nexaloak ban confirm {node.Name}' or 'nexaloak ban clear {node.Name}'.",
        FindingCodes.BanSuspected);

    private static IEnumerable<Verdict> Blind(FleetData fleet)
    {
        List<Observer> blind = [.. fleet.Bans.Observers.Values.Where(observer => observer.BlindSinceUnixMs > 0)];
        if (blind.Count == 0)
        {
            return [];
        }

        string places = Words.List([.. blind.Select(observer => observer.Place).Distinct().Order(StringComparer.Ordinal)]);
        bool areAll = blind.Count == fleet.Bans.Observers.Count;
        return
        [
            new Verdict(
                areAll ? VerdictLevel.NeedsYou : VerdictLevel.Handled,
                $"{places} {(blind.Count == 1 ? "reaches" : "reach")} no server at all",
                blind.Min(observer => observer.BlindSinceUnixMs),
                "No server is marked as banned, because this looks like an internet shutdown. DNS stays unchanged.",
                areAll ? RemedyLadder.Advice(Remedy.Hold, "") : Findings.NothingToDo,
                FindingCodes.NetworkIsolated),
        ];
    }
}
