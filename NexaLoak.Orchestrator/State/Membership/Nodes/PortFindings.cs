using NexaLoak.Orchestrator.Fleet.Monitoring.Summary;

namespace NexaLoak.Orchestrator.Fleet.Membership.Nodes;

/// <summary>Finds servers whose <c>vpn.port</c> was edited. No impact check precedes a change of a server's file.</summary>
internal static class PortFindings
{
    // Some apps update their subscription less often than they are asked to.
    private const long ReportMs = 24 * TimeSpan.MillisecondsPerHour;

    /// <summary>Whether users may still hold the server's former port.</summary>
    public static bool IsRecent(FleetNode node, long nowUnixMs) =>
        node.FormerPort != 0 && node.FormerPort != node.ServicePort && nowUnixMs - node.PortChangedUnixMs < ReportMs;

    /// <summary>One finding for each former port.</summary>
    public static IEnumerable<Verdict> Of(FleetData fleet, long nowUnixMs) =>
        from node in fleet.Nodes.Values
        where IsRecent(node, nowUnixMs) && fleet.Vpn.Text.Contains("${port}", StringComparison.Ordinal)
        group node by node.FormerPort into moved
        let last = moved.Max(node => node.PortChangedUnixMs)
        let users = fleet.Users.Users.Values.Count(user => user.AddedUnixMs < last && user.IsServed(nowUnixMs))
        where users > 0
        select new Verdict(
            VerdictLevel.NeedsYou,
            Message.Of(
                "port_left",
                $"The VPN of {Message.List([.. moved.Select(node => node.Name)]):servers} has left port {moved.Key:port}"
            ),
            moved.Min(node => node.PortChangedUnixMs),
            Message.Of(
                "links_have_old_port",
                $"vpn.port was changed there. The links and subscription URLs of {users:count} active user{(users == 1 ? "" : "s")} "
                    + $"have the old port."
            ),
            Message.Of(
                "restore_port",
                $"Set vpn.port back to {moved.Key:port} and restart the node, or send the users their new URLs. "
                    + $"To move safely, first add the new port to the VPN config."
            )
        );
}
