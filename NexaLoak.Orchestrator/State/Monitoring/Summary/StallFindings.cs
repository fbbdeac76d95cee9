using NexaLoak.Orchestrator.Fleet.Bans;
using NexaLoak.Orchestrator.Fleet.Health;

namespace NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

/// <summary>Finds networks whose connections keep stalling while no server abroad is known to work there, so that no ban helps.</summary>
internal static class StallFindings
{
    private const int MaxNamedNetworks = 5;

    /// <summary>At most one finding.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, long nowUnixMs, Message? remedyForUdp = null)
    {
        var networks =
            from node in fleet.Nodes.Values
            let uses = fleet.Bans.Uses.GetValueOrDefault(node.Name)
            where uses is not null && uses.IsFresh(nowUnixMs) && fleet.Bans.Of(node) is null
            from use in uses.Networks.Values
            group (Node: node, Use: use) by use.Network;
        var stalled = networks
            .Where(network => !network.Any(one => Stalls.AreEscaped(one.Use) && !Diagnosis.IsDomestic(one.Node, one.Use.Country)))
            .SelectMany(network => network.Where(one => one.Use.StalledSinceUnixMs > 0))
            .OrderBy(one => one.Use.StalledSinceUnixMs)
            .ToArray();
        if (stalled.Length == 0)
        {
            yield break;
        }

        Message places = Message.List([.. stalled.Select(one => one.Use.Network).Distinct().Take(MaxNamedNetworks)]);
        Message names = Message.List([.. stalled.Select(one => one.Node.Name).Distinct().Order(StringComparer.Ordinal)]);
        yield return new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of("connections_stall", $"TCP connections from {places:networks} stall on {names:servers}"),
            Math.Min(nowUnixMs, stalled[0].Use.StalledSinceUnixMs),
            Message.Of("no_server_escapes", $"No server abroad is known to escape this, so DNS stays unchanged."),
            fleet.Nodes.Values.Any(node => fleet.Server(node) is { Role: ServerRole.Entry, AcceptsUsers: true })
                ? Message.Of(
                    "advice_stalls_with_entry",
                    $"Have those users update their subscriptions and choose 'auto', which tries the entry servers first. "
                        + $"Check that one of these is inside their country."
                )
                : Message.Join(
                    " ",
                    remedyForUdp ?? "",
                    Message.Of(
                        "advice_stalls",
                        $"Have those users choose 'auto' or a Hysteria2 entry in their apps. If pages still do not load, add an entry "
                            + $"server inside their country with {Advised.JoinEntryServer():join}."
                    )
                )
        );
    }
}
